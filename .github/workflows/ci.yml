name: ci
on:
  push:
  pull_request:
  workflow_call:
    inputs:
      target:
        description: the target of the Makefile
        type: string
        required: true
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # The list of programs names Debian's packages. The tests create network namespaces and TAP devices.
    container:
      image: golang:1.26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v6
      - uses: mamba-org/setup-micromamba@v3
      - name: Let git read the checkout, which belongs to another user
        run: git config --global --add safe.directory "$PWD"
      # A cache entry never changes, so each commit stores its own, and starts from the latest one.
      - uses: actions/cache@v5
        with:
          path: |
            /go/pkg/mod
            ~/.cache/go-build
          key: go-${{ hashFiles('**/go.sum') }}-${{ github.sha }}
          restore-keys: |
            go-${{ hashFiles('**/go.sum') }}-
            go-
      - name: Forget cached test results, which do not depend on the installed programs
        run: go clean -testcache
      - run: .ci/run "$TARGET"
        env:
          TARGET: ${{ inputs.target || 'ci' }}
  macos:
    if: ${{ !inputs.target }}
    runs-on: macos-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      # With CI=true, the tests that need Linux or a missing program would fail instead of being skipped.
      - run: CI=false make test
