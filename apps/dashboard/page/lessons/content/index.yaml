# The lessons by their folders, in the order of the list. Each one is the file FOLDER/NAME.md.
course:
  - first-pod
  - scheduler
  - controllers
  - service
  - rollout
  - configuration
  - volume
  - ingress
  - lost-node
  - autoscaling
exercises:
  - crash
  - image
  - not-ready
  - no-node
  - claim
  - forgotten
  - no-answer
  - network-policy
  - too-few
  - access
