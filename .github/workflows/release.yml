# Untried: checked with actionlint, but never run on GitHub.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v4
      - name: Compare the tag with the version
        run: grep --line-regexp --fixed-strings "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      # The image's program is built on Debian 12, so the packages run there, too.
      # The npm package and the wheel are only attached to the release. No registry gets them.
      - name: Build the image and the packages
        run: |
          docker build --build-arg PROGRAM=trained --tag "hongyan:$GITHUB_REF_NAME" .
          docker cp "$(docker create "hongyan:$GITHUB_REF_NAME"):/usr/local/bin/hongyan" "$RUNNER_TEMP/hongyan"
          scripts/package.sh "$RUNNER_TEMP/hongyan"
          ls target/packages/*.{tar.gz,deb,tgz,whl}
          docker save --output "target/packages/hongyan-${GITHUB_REF_NAME#v}-image-$(uname -m).tar" "hongyan:$GITHUB_REF_NAME"
          gzip target/packages/*.tar
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.runner }}
          path: target/packages

  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - run: sha256sum hongyan* >SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." hongyan* SHA256SUMS
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}

  # One name for both architectures, such as ghcr.io/OWNER/hongyan:0.7.0.
  image:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
        env:
          TOKEN: ${{ github.token }}
      - name: Push the image
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          for architecture in x86_64 aarch64; do
            docker load --input hongyan-*-image-"$architecture".tar.gz
            docker tag "hongyan:$GITHUB_REF_NAME" "$image-$architecture"
            docker push "$image-$architecture"
          done
          docker buildx imagetools create --tag "$image" "$image-x86_64" "$image-aarch64"
