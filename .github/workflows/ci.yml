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
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run ${{ matrix.part }}
      - name: govulncheck # it needs the internet, so .ci/run leaves it out
        if: ${{ !cancelled() && matrix.part == 'tests' }}
        run: go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./...

  manual:
    name: publish the manual
    if: github.event_name == 'push'
    needs: ci
    runs-on: ubuntu-latest
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: manual
          create-args: --channel conda-forge mdbook=0.5.2
      - run: make docs
        shell: micromamba-shell {0}
      - uses: actions/upload-pages-artifact@v3
        with:
          path: bin/site
      - id: deployment
        uses: actions/deploy-pages@v4
