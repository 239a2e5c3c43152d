name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        script: >-
          ${{ fromJSON(github.event_name != 'schedule' && '["run"]' || '["setup && .ci/check-release", "nightly library",
          "nightly storage", "nightly network", "nightly simulation", "nightly processes", "nightly examples"]') }}
    runs-on: ubuntu-latest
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
      - run: apt-get update -q && apt-get install -q -y --no-install-recommends ca-certificates git procps
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/${{ matrix.script }}
