# This workflow has been checked with actionlint, but it has not run on GitHub yet.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

# A new push cancels the previous run of its branch or pull request, but not the nightly run.
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        # The deep tier has three parts: the unit tests, the server's integration tests, and all other integration tests.
        # The last part is defined by exclusion, so that no test is left out.
        script: >-
          ${{ fromJSON(github.event_name != 'schedule' && '["run lint", "run fast",
          "run deep -DskipITs",
          "run deep -Dit.test=io/dynamo/server/**/*IT",
          "run deep -Dit.test=*IT,!io/dynamo/server/**/*IT"]'
          || '["setup && .ci/check-release", "nightly library",
          "nightly storage", "nightly network", "nightly simulation", "nightly processes", "nightly examples",
          "nightly upgrade", "nightly compatibility", "nightly portability", "nightly coverage"]') }}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ github.event_name == 'schedule' && 90 || 40 }}
    # The scripts install Debian's packages, and start a container engine of their own.
    container:
      image: debian:bookworm
      options: --privileged --init
      volumes:
        - /var/lib/docker
    defaults:
      run:
        shell: bash
    steps:
      - run: apt-get update -q && apt-get install -q -y --no-install-recommends ca-certificates curl git libatomic1 procps
      - uses: actions/checkout@v4
        with:
          # The upgrade test builds an earlier commit.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$PWD"
      # In a container, HOME is not the home directory that Java uses.
      - run: echo "MAVEN_REPOSITORY=$(echo ~root)/.m2/repository" >> "$GITHUB_ENV"
      - uses: actions/cache@v4
        with:
          path: ${{ env.MAVEN_REPOSITORY }}
          key: maven-${{ matrix.script == 'run lint' && 'lint' || 'test' }}-${{ hashFiles('**/pom.xml') }}
      - uses: ./.github/actions/tools
      - if: matrix.script == 'nightly compatibility'
        uses: gradle/actions/setup-gradle@v4
        with:
          gradle-version: 9.3.1
      - run: .ci/${{ matrix.script }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ strategy.job-index }}
          path: "**/target/*-reports"
      - if: matrix.script == 'nightly coverage'
        uses: actions/upload-artifact@v4
        with:
          name: coverage
          path: target/coverage/report

  kubernetes:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 45
    env:
      KUBECONFIG: /tmp/kubeconfig
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/tools
      - run: sudo apt-get update -q && sudo apt-get install -q -y --no-install-recommends prometheus
      - run: mvn -B -ntp -DskipTests -pl extras/dynamo-server -am package
      - run: docker build -t dynamo:0.1.0 extras/dynamo-server
      # The runner comes with kind and kubectl.
      - run: kind create cluster --wait 5m && kind load docker-image dynamo:0.1.0
      - run: .ci/nightly kubernetes

  # The README's test command on the platforms of our users.
  platforms:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/tools
      - run: mvn -B -ntp verify
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.os }}
          path: "**/target/*-reports"
