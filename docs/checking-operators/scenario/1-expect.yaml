apiVersion: batch/v1
kind: Job
status:
  succeeded: 1
