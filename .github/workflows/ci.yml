name: ci
on: [push, pull_request]
permissions:
  contents: read
jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - name: Programs without which some tests are skipped
        run: >
          sudo apt-get update && sudo apt-get install --yes --no-install-recommends
          zookeeper default-jre-headless etcd-server python3-pandas r-base-core
          texlive-latex-recommended texlive-pictures texlive-fonts-recommended poppler-utils
      # Ubuntu restricts user namespaces. The second command fails if the tests of the switch would still be skipped.
      - name: User namespaces, for the tests of the switch
        run: |
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
          unshare --user --map-root-user --net ip tuntap add mode tap
      - run: make ci
