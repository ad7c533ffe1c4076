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
      - name: Install git and Maven
        run: apt-get update -q && apt-get install -y -q --no-install-recommends ca-certificates curl git maven procps

      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the compatibility gate builds the released commits

      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The last one becomes the default JDK.
          java-version: |
            25
            17

      - name: Run the checks
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          JAVA25_HOME="$JAVA_HOME_25_X64" .ci/run
