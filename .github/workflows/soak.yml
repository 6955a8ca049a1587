name: Soak

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    strategy:
      fail-fast: false
      matrix:
        kind: [simulated, real, shipped, bench]
    uses: ./.github/workflows/checks.yml
    with:
      command: .ci/soak --minutes 350 ${{ matrix.kind }}
      minutes: 360
      logs: soak-${{ matrix.kind }}
