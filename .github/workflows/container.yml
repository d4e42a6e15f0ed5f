name: container
on:
  push:
  pull_request:
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - run: docker build -t raftzab .
      - name: Run ZooKeeper on loopback, without any added rights
        run: docker run --rm raftzab run zab-phases --mode live --systems zookeeper --tier quick --trials 1
      - name: Run the manual's command, without a terminal
        run: grep '^docker run ' docs/install.md | sed 's/ -it / /' | bash -ex
      - name: Check that the results of real ZooKeeper are on the host
        run: |
          test -s container/results/report.html
          test -s container/results/failover/trials-live-zookeeper.csv
