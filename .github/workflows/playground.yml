name: site

# Builds and tests the manual with the playground. To publish them, choose "GitHub Actions" as the source of Pages in the settings
# of the repository, and set the repository variable PUBLISH_SITE to true.
on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: site

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # The site works under any path. Its links to source files come from GITHUB_SERVER_URL, GITHUB_REPOSITORY and GITHUB_SHA.
      - run: scripts/site --no-serve "$RUNNER_TEMP/site"
      - run: sudo env "PATH=$PATH" CI=true scripts/test site playground
      - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        with:
          path: ${{ runner.temp }}/site

  publish:
    if: vars.PUBLISH_SITE == 'true'
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.publish.outputs.page_url }}
    steps:
      - id: publish
        uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
