name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  linux:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the tests of upgrades build the last release from the history
          persist-credentials: false
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0 # the step day needs namespaces
      - run: .ci/run

  # This job has never run: the code for macOS is tested only on Linux, with -tags portable.
  # After its first success, remove "(never run)" and continue-on-error, and update README.md and docs/clusters.md.
  # It does not call .ci/run, which installs Debian packages.
  macos:
    name: macos (never run)
    runs-on: macos-latest
    continue-on-error: true
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: go test -timeout 30m ./...
