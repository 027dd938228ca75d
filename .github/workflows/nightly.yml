name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: nightly

jobs:
  # Every stage of .ci/full, in groups that fit a runner's time and disk. .ci/workflows fails if one is missing.
  full:
    name: ${{ matrix.stages }}
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    strategy:
      fail-fast: false
      matrix:
        include:
          # The first installs the program that checks the advisories.
          - stages: checks gate advisories
            cache: gate
          - stages: install processes browser thunderbird api storage
            cache: full
            save: true
          - stages: differential containers postfix jepsen
            cache: full
          - stages: upgrades
            cache: full
          - stages: simulation bare
            cache: full
          - stages: artefacts
    env:
      CHECK_ADVISORIES: "yes"
    steps:
      - uses: actions/checkout@v6
        with:
          # Upgrades build earlier commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/in-container
        with:
          run: .ci/full ${{ matrix.stages }}
          cache: ${{ matrix.cache }}
          save: ${{ matrix.save }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: jepsen-store-${{ strategy.job-index }}
          path: target/container/target/jepsen-store
          if-no-files-found: ignore
          retention-days: 14

  fuzz:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # Each night goes on from the inputs of the last one that passed.
      - uses: actions/cache@v5
        with:
          path: target/container/target/fuzz/corpus
          key: corpus-${{ github.run_id }}
          restore-keys: corpus-
      - uses: ./.github/actions/in-container
        with:
          run: .ci/fuzz 300
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: crashes
          path: target/container/target/fuzz/crashes
          retention-days: 14
