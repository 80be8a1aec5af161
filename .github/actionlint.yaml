# GitHub hosts these runners, but they are newer than the list of actionlint 1.7.
self-hosted-runner:
  labels: [ubuntu-26.04, ubuntu-26.04-arm]
