name: slow checks
on:
  schedule:
    - cron: "17 2 * * 1" # each Monday
  workflow_dispatch:
permissions:
  contents: read
jobs:
  slow:
    uses: ./.github/workflows/ci.yml
    with:
      target: slow-checks
