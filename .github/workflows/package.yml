# Tests the npm package, `play` and the commands of kubectl on macOS and Windows. The suite `package-full` does so on Linux.
name: package

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: package-${{ github.ref }}
  cancel-in-progress: true

jobs:
  package:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # The test installs the package from this clone.
          fetch-depth: 0
          persist-credentials: false
      # The checkout of a pull request is on no branch.
      - run: git switch --force-create main
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - run: npm ci --ignore-scripts
      # On Windows, the bash of Git puts `diff` on the PATH.
      - run: node apps/npm-package/src/package-test.ts
        shell: bash
