# Builds the files of a release, and attaches them to the run. It publishes nothing.
name: Packages

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  package:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    container:
      # mmdebstrap builds the container image from the mirror that Debian's apt uses.
      image: node:26-trixie
      options: --privileged
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - name: Check that the tag names the version of package.json
        if: github.ref_type == 'tag'
        run: test "$GITHUB_REF_NAME" = "v$(node --print 'require("./package.json").version')"
      - run: apt-get update && apt-get install --yes --no-install-recommends mmdebstrap
      - run: npm ci
      - run: npm run package -- --arch amd64,arm64
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: build/
          if-no-files-found: error
