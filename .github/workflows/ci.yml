name: CI

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:
  schedule:
    - cron: '17 2 * * 0' # everything
    - cron: '17 3 * * *' # fresh seeds
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.ref }}-${{ github.event.schedule || github.event_name }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  first-tier:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
        with:
          # scheduled runs begin with an empty repository, as a newcomer does
          cache: ${{ github.event_name != 'schedule' && 'maven' || '' }}
      - run: mvn -B verify
      - name: The README's first command and the tutorial, with real processes
        run: >-
          mvn -B verify -pl quorate-app,dev/tutorial -am -Dtest=none -Dit.test=DevIT,TutorialIT
          -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false

  # the `quorate` command and its tests need a shell, so this tests the libraries
  windows:
    runs-on: windows-2025
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: >-
          mvn -B verify -pl examples -am -Dfast "-Dtest=DurableFilesTest" "-Dit.test=OtherSystemsIT"
          "-Dsurefire.failIfNoSpecifiedTests=false" "-Dfailsafe.failIfNoSpecifiedTests=false"

  full-tier:
    runs-on: ubuntu-24.04
    # Debian, because the tests install its packages; privileged, for network namespaces and small disks
    container:
      image: debian:12
      options: --privileged --init
    timeout-minutes: 360
    steps:
      - name: Install what the actions and the build need
        run: apt-get update -q && apt-get install -q -y --no-install-recommends bzip2 ca-certificates curl git maven openssl python3
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the latest release is built from the history
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Lints, slow tests and mutants; everything once a week and for tags
        env:
          SCOPE: ${{ (github.event.schedule == '17 2 * * 0' || github.ref_type == 'tag') && 'all' || 'commit' }}
        run: |
          git config --global --add safe.directory "$PWD"
          tools/suite.sh "$SCOPE"

  fresh-seeds:
    if: github.event.schedule == '17 3 * * *' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: ./build seeds 1h
      - if: ${{ !cancelled() }}
        run: ./build fuzz --seconds 20

  release:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install Gradle and mdBook
        run: |
          micromamba create -q -y -p "$RUNNER_TEMP/programs" -c conda-forge --no-deps 'gradle>=9.1' 'mdbook>=0.5'
          echo "$RUNNER_TEMP/programs/bin" >>"$GITHUB_PATH"
      - run: ./build release-check
      - run: ./build site
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: |
            target/release
            target/site
