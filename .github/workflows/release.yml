name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Compare the tag with package.json
        run: |
          expected=v$(jq -r .version package.json)
          [ "$GITHUB_REF_NAME" = "$expected" ] || { echo "::error::the tag is $GITHUB_REF_NAME, but must be $expected"; exit 1; }
      - run: scripts/release "$RUNNER_TEMP/release"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: ${{ runner.temp }}/release

  # The job with write access runs no code of the dependencies.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
      IS_PRERELEASE: ${{ contains(github.ref_name, '-') }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - run: sha256sum --check SHA256SUMS
      # The release exists already if the tag was created on GitHub's page for releases.
      - run: |
          if gh release view "$GITHUB_REF_NAME"; then
            gh release upload --clobber "$GITHUB_REF_NAME" ./*
          else
            gh release create --verify-tag --generate-notes --prerelease="$IS_PRERELEASE" "$GITHUB_REF_NAME" ./*
          fi
