# Runs the suites of test/suites.ts that the flags of scripts/test select, each in its own job.
name: suites

on:
  workflow_call:
    inputs:
      flags: { type: string, default: '' }

env:
  FLAGS: ${{ inputs.flags }}

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: scripts/test $FLAGS --list | jq -Rnr '"suites=\([inputs | split(" ")[0]])"' >> "$GITHUB_OUTPUT"

  suite:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 190
    steps:
      - uses: actions/checkout@v4
        with:
          # Some suites upgrade from the released commits.
          fetch-depth: 0
          persist-credentials: false
      # The checkout of a pull request is on no branch, and one suite installs the package from this clone.
      - run: git switch --force-create main
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # Root's own PATH has neither npm nor micromamba. Ubuntu's docker-compose 1.29 fails without distutils.
      - run: sudo env "PATH=$PATH" CI=true WHERRY_COMPOSE='docker compose' scripts/test $FLAGS "$SUITE"
        env:
          SUITE: ${{ matrix.suite }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.suite }}
          path: .reports
          include-hidden-files: true
