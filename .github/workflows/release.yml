# Publishes a release for a tag. docs/publishing.md has the steps.
name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  # This job fails if the tag, package.json and CHANGELOG.md disagree.
  notes:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: scripts/release-notes "$GITHUB_REF_NAME" > "$RUNNER_TEMP/notes.md"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: notes
          path: ${{ runner.temp }}/notes.md

  test:
    needs: notes
    uses: ./.github/workflows/suites.yml
    with:
      level: all

  build:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: npm ci --ignore-scripts
      # The installer get-wherry.sh gets its download address from GITHUB_SERVER_URL and GITHUB_REPOSITORY.
      - run: scripts/release "$RUNNER_TEMP/release"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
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
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: notes
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: release
      - run: sha256sum --check SHA256SUMS && grep -F get-wherry.sh SHA256SUMS
        working-directory: release
      # The release exists already if the tag was created on GitHub's page for releases.
      - run: |
          if gh release view "$GITHUB_REF_NAME"; then
            gh release upload --clobber "$GITHUB_REF_NAME" release/*
            gh release edit --notes-file notes.md "$GITHUB_REF_NAME"
          else
            gh release create --verify-tag --notes-file notes.md --prerelease="$IS_PRERELEASE" "$GITHUB_REF_NAME" release/*
          fi

  # Only a published release can show that the address in the installer is right. The files of a private repository need a token.
  download:
    if: github.event.repository.visibility == 'public'
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - shell: bash
        run: |
          curl -fsSL --retry 5 "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME/get-wherry.sh" | sudo sh
          wherry version --client | grep -F "${GITHUB_REF_NAME#v}"
