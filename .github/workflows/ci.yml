name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # As root on Debian, .ci/run installs the programs that it needs.
    container:
      image: debian:12
      options: --init --shm-size=1g
    steps:
      - name: Install git
        run: apt-get update -q && apt-get install -y -q --no-install-recommends ca-certificates curl git libatomic1 procps

      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the compatibility gate builds the latest release

      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25

      - uses: actions/setup-node@v6
        with:
          node-version: 26

      - run: .ci/install-maven

      - name: Run the checks
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          .ci/run

  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6

      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25

      - run: .ci/install-maven
        shell: bash

      # One command per step, because PowerShell reports only the last one's exit code.
      - run: mvn -q package "-Dmaven.test.skip" -pl raft-examples -am
      - run: java -jar raft-examples/target/kvstore.jar demo
      - run: mvn -B -ntp verify
