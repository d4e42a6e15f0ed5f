name: ci
on: [push, pull_request]
permissions:
  contents: read
jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - name: ZooKeeper, Java and etcd, for the tests that need them
        run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends zookeeper default-jre-headless etcd-server
      - run: make ci
