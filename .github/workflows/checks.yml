name: Checks

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: checks-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # What a new contributor runs: it needs no root.
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          # The runner's own copy may be older than package.json allows.
          check-latest: true
      - run: npm ci
      - run: npm test

  verify:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      # The tests need root on Debian, and start container engines of their own.
      image: node:26-bookworm
      options: --privileged --init --cgroupns=host
      # The tests mount overlays there, which the container's own overlay cannot hold.
      volumes:
        - /tmp
        - /var/cache/skep-test
    steps:
      - uses: actions/checkout@v7
        with:
          # The tests build the earlier releases from their commits.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run
