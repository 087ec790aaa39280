name: CI
on:
  push:
    branches: [main]
  pull_request:
  # These two run `.ci/run --long`.
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  # The README's commands, on each platform.
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, macos-15-intel, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci && npm run demo
      - run: npm test

  # The extension in the desktop VS Code, with a real kube-apiserver, which Go builds.
  editor:
    strategy:
      fail-fast: false
      matrix:
        vscode: [oldest, stable]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          cache: false
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/.cache/kubernetes-field-ownership/kube-*
          key: kube-${{ hashFiles('test/cluster/build.sh') }}
      - run: npm ci
      # GitHub's Ubuntu may refuse a network namespace to a user other than root.
      - run: xvfb-run --auto-servernum npm run test:editor -- --vscode=${{ matrix.vscode }} --allow-network
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: failure()
        with:
          name: pictures-${{ matrix.vscode }}
          path: out/screenshots

  # Every other suite, as .ci/run says. They are made for Debian and root: Chromium, strace and openssl come from its packages.
  everything:
    runs-on: ubuntu-latest
    container:
      image: node:26-bookworm
      # The controllers run in a network namespace of their own, which takes these two capabilities.
      options: --init --shm-size=1g --cap-add SYS_ADMIN --cap-add NET_ADMIN
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          cache: false
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: |
            ~/.cache/kubernetes-field-ownership
            ~/.cache/go-build
            ~/go/pkg/mod
          key: everything-${{ hashFiles('test/cluster/build.sh', 'test/cluster/*/go.sum', 'test/controllers/*/go.sum', 'test/editor/package-lock.json', 'test/oracle/go.sum') }}
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: bash .ci/run ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--long' || '' }}
