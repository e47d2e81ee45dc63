name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    name: ${{ matrix.part }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: [tests, race, system]
    container:
      image: golang:1.26-bookworm
      options: --privileged --init # tests mount small file systems and make network namespaces
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # tests build earlier releases
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ matrix.part }}
      - name: govulncheck # it needs the internet, so .ci/run leaves it out
        if: ${{ !cancelled() && matrix.part == 'tests' }}
        run: go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./...
