# Keeps the hashes of the actions current. The updates come as one pull request, because each one runs all suites.
version: 2
updates:
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
