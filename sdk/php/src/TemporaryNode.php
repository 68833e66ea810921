<?php

declare(strict_types=1);

namespace Hongyan;

use RuntimeException;

/** A node for the tests of a site. It ends with this process. */
final class TemporaryNode
{
    /** @var array<int, self> Keeps a node running if a test holds only its back end. */
    private static array $running = [];

    /**
     * @param Backend $backend Acts for the node's app.
     * @param array{HY_URL: string, HY_KEY: string, HY_SECRET: string} $env The variables for the site under test.
     * @param string $data The data directory.
     * @param resource $process
     * @param resource $input The node ends when this pipe is closed.
     */
    private function __construct(
        public readonly Backend $backend,
        public readonly array $env,
        public readonly string $data,
        private readonly mixed $process,
        private readonly mixed $input,
    ) {
        self::$running[spl_object_id($this)] = $this;
    }

    /**
     * Starts an empty node on a free port.
     *
     * @param array<string, mixed> $app Settings of the app, such as `['policy' => 'public']`.
     * @param array<string, mixed> $node Settings of the node, such as `['limits.content' => 4096]`.
     * @throws RuntimeException If the program is missing, or the node does not start.
     */
    public static function start(array $app = [], array $node = []): self
    {
        $program = self::findProgram();
        // `--set` takes a list with commas.
        $node = array_map(fn (mixed $value): mixed => is_array($value) ? implode(',', $value) : $value, $node);
        $settings = [...self::flags('--set-app', $app), ...self::flags('--set', $node)];
        $command = [$program, 'serve', '--temporary', '--with-parent', ...$settings];
        $process = proc_open($command, [['pipe', 'r'], ['pipe', 'w']], $pipes)
            ?: throw new RuntimeException("Cannot run the program $program.");

        [$input, $output] = $pipes;
        $answer = json_decode((string) fgets($output), true);
        fclose($output);
        if (!isset($answer['url'])) {
            proc_close($process);
            $reason = $answer['error'] ?? "$program has ended without an answer. It must be Hongyan 0.7 or later.";
            throw new RuntimeException("The node did not start: $reason");
        }

        ['url' => $url, 'key' => $key, 'secret' => $secret, 'data' => $data] = $answer;
        $env = ['HY_URL' => $url, 'HY_KEY' => $key, 'HY_SECRET' => $secret];
        return new self(new Backend($url, $key, $secret), $env, $data, $process, $input);
    }

    /** Ends the node now, and deletes its data. */
    public function stop(): void
    {
        if (!is_resource($this->process)) {
            return;
        }

        unset(self::$running[spl_object_id($this)]);
        fclose($this->input);
        proc_terminate($this->process);
        proc_close($this->process);
    }

    private static function findProgram(): string
    {
        $program = getenv('HY_PROGRAM') ?: 'hongyan';
        $directories = ['node_modules/.bin', ...array_filter(explode(PATH_SEPARATOR, (string) getenv('PATH')))];
        $paths = str_contains($program, '/') ? [$program] : array_map(fn ($each) => "$each/$program", $directories);

        foreach ($paths as $path) {
            if (is_file($path) && is_executable($path)) {
                return $path;
            }
        }
        throw new RuntimeException(
            "Cannot run the program $program. Install its package with \"npm install --save-dev "
            . './hongyan-server-*.tgz", or set HY_PROGRAM to its path. See "Test your site" in the manual.',
        );
    }

    /**
     * @param array<string, mixed> $settings
     * @return list<string>
     */
    private static function flags(string $flag, array $settings): array
    {
        $flags = [];
        foreach ($settings as $name => $value) {
            $text = is_string($value) ? $value : json_encode($value, JSON_THROW_ON_ERROR);
            $flags[] = "$flag=$name=$text";
        }
        return $flags;
    }
}
