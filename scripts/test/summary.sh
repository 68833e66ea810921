# shellcheck shell=bash
# Reports the results of the steps in `names`. Sourced by scripts/test.sh.

# Prints `passed`, `skipped` or `FAILED`. A step without a result has failed.
result_of() {
    case $(cat "$logs/$1.status" 2>/dev/null) in
    0) echo passed ;;
    "$SKIPPED") echo skipped ;;
    *) echo FAILED ;;
    esac
}

# The selected steps, in the order of the table.
selected_steps() {
    local name
    for name in "${STEPS[@]%%:*}"; do
        if among "$name" "${names[@]}"; then echo "$name"; fi
    done
}

# The ends of these logs say what has failed. Other steps may have printed much since.
repeat_failures() {
    local name
    for name in $(selected_steps); do
        if [ "$(result_of "$name")" = FAILED ] && [ -f "$logs/$name.log" ]; then
            echo "== $name has FAILED. The end of its output:"
            tail -n 60 "$logs/$name.log"
        fi
    done
}

# passed_tests STEP: adds up the closing lines of Node.js, nextest and cargo test, and the lines of scripts/test-packages.sh.
passed_tests() {
    [ -f "$logs/$1.log" ] || { echo 0 && return; }
    sed -nE 's/^ℹ pass ([0-9]+)$/\1/p; s/^ *Summary .* run: ([0-9]+) passed.*/\1/p; s/^test result: .* ([0-9]+) passed;.*/\1/p; s/^[a-z]+: passed$/1/p' \
        "$logs/$1.log" | awk '{ sum += $1 } END { print sum + 0 }'
}

# skipped_tests STEP: prints a line for each test, or suite of tests, that the same programs have skipped.
skipped_tests() {
    sed -nE 's/^ *﹣ //p; s/^test (.* \.\.\. ignored.*)/\1/p; /^[a-z]+: skipped/p' "$logs/$1.log" 2>/dev/null || true
}

list_skipped() {
    local name
    for name in $(selected_steps); do
        skipped_tests "$name" | sed "s/^/Skipped in $name: /"
        if [ "$(result_of "$name")" = skipped ]; then echo "Skipped step $name: $(tail -n 1 "$logs/$name.log")"; fi
    done
}

# Fails if a step has failed.
summarise() {
    local row='%-19s %-8s %8s %12s %13s %14s\n'
    local name result seconds user system passed skipped
    local all_passed=0 all_skipped=0 failed_steps=0 skipped_steps=0

    echo
    list_skipped
    # shellcheck disable=SC2059
    printf "\n$row" step result seconds 'CPU seconds' 'passed tests' 'skipped tests'
    for name in $(selected_steps); do
        result=$(result_of "$name")
        read -r seconds user system < <(tail -n 1 "$logs/$name.time" 2>/dev/null || echo 0 0 0)
        passed=$(passed_tests "$name")
        skipped=$(skipped_tests "$name" | awk 'END { print NR }')
        # shellcheck disable=SC2059
        printf "$row" "$name" "$result" "$seconds" "$((user + system))" "$passed" "$skipped"

        all_passed=$((all_passed + passed))
        all_skipped=$((all_skipped + skipped))
        case $result in
        skipped) skipped_steps=$((skipped_steps + 1)) ;;
        FAILED) failed_steps=$((failed_steps + 1)) ;;
        esac
    done

    printf '\nTogether: %d s. Tests: %d passed, %d skipped. Steps: %d failed, %d skipped.\n' \
        "$SECONDS" "$all_passed" "$all_skipped" "$failed_steps" "$skipped_steps"
    [ -z "${TEST_ONLY_MAIN:-}" ] || echo "This was the main part. scripts/test.sh extended runs the rest."
    [ "$failed_steps" -eq 0 ]
}
