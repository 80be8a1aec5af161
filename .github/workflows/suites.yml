# Runs the suites of test/suites.ts up to a level, each in its own job.
name: suites

on:
  workflow_call:
    inputs:
      level:
        description: ci, all or soak
        type: string
        required: true

permissions:
  contents: read

env:
  LEVEL: ${{ inputs.level }}

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # Unlike scripts/install, this command fails if the lock file is stale.
      - run: npm ci --ignore-scripts
      - id: list
        shell: bash
        run: |
          suites=$(scripts/test "--$LEVEL" --list)
          if [ "$LEVEL" = ci ]; then suites+=$'\n'$(scripts/test --list); fi
          jq -Rnr '"suites=\([inputs | split(" ")[0]])"' <<< "$suites" >> "$GITHUB_OUTPUT"

  suite:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 190
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # Some suites upgrade from the released commits.
          fetch-depth: 0
          persist-credentials: false
      # The checkout of a pull request is on no branch, and one suite installs the package from this clone.
      - run: git switch --force-create main
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      # Root's own PATH has neither npm nor micromamba. Ubuntu's docker-compose 1.29 fails without distutils.
      - run: |
          flags=()
          if [ "$LEVEL" = soak ]; then flags=(--soak); fi
          sudo env "PATH=$PATH" CI=true WHERRY_COMPOSE='docker compose' scripts/test "${flags[@]}" "$SUITE"
        env:
          SUITE: ${{ matrix.suite }}
      - if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: reports-${{ matrix.suite }}
          path: .reports
          include-hidden-files: true
