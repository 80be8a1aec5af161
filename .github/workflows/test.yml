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
    uses: ./.github/workflows/suites.yml
    with:
      level: ${{ github.event_name == 'pull_request' && 'all' || 'ci' }}
