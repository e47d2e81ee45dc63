# This workflow has never run. It is checked only with actionlint.
name: CI

on:
  push:
    branches: [main]
    tags: ['v[0-9]*']
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: golang:1.27-bookworm
      options: --privileged --init # tests mount small file systems and make network namespaces
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # tests build earlier releases
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run
      - name: govulncheck # it needs the internet, so .ci/run leaves it out
        if: ${{ !cancelled() }}
        run: go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./...

  manual:
    name: publish the manual
    if: github.event_name == 'push' && github.ref_type == 'branch'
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
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - uses: mamba-org/setup-micromamba@v3
        with:
          environment-name: manual
          create-args: --channel conda-forge mdbook=0.5.2
      - run: make docs
        shell: micromamba-shell {0}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: bin/site
      - id: deployment
        uses: actions/deploy-pages@v5

  release:
    name: build and attest the release
    if: github.ref_type == 'tag'
    needs: ci
    runs-on: ubuntu-latest
    permissions:
      contents: write # creates the release
      id-token: write # gets the certificate that signs the attestation
      attestations: write
      artifact-metadata: write
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the tag names the release
          persist-credentials: false
      # A release takes nothing from the caches of other runs.
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          check-latest: true
          cache: false
      - uses: actions/setup-node@v7 # npm builds the TypeScript package
        with:
          node-version: 26
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          environment-name: manual
          create-args: --channel conda-forge mdbook=0.5.2
      - run: make release
        shell: micromamba-shell {0}
      - uses: actions/attest@v4
        with:
          subject-path: bin/release/*
      - run: gh release create "$GITHUB_REF_NAME" bin/release/* --draft --verify-tag --notes 'See CHANGELOG.md.'
        env:
          GH_TOKEN: ${{ github.token }}
