name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A newer commit of the same branch makes older runs pointless.
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          # One suite upgrades from the released commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # The tests create namespaces and start containers. Root's own PATH has neither npm nor micromamba.
      - run: sudo --preserve-env=CI env "PATH=$PATH" scripts/test
