# CronJobs.
apiVersion: batch/v1
kind: CronJob
metadata: {name: hello}
spec:
  schedule: '* * * * *'
  suspend: true
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: OnFailure
          containers: [{name: hello, image: 'busybox:1.28', imagePullPolicy: IfNotPresent, command: [/bin/sh, -c, date]}]
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: zoned}
spec:
  schedule: '30 3 * * MON-FRI'
  timeZone: Etc/UTC
  startingDeadlineSeconds: 200
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 0
  failedJobsHistoryLimit: 5
  suspend: true
  jobTemplate:
    metadata: {labels: {from: cron}}
    spec:
      backoffLimit: 2
      template:
        metadata: {labels: {from: cron}}
        spec:
          restartPolicy: Never
          containers: [{name: c, image: busybox}]
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: nicknamed}
spec:
  schedule: '@daily'
  concurrencyPolicy: Replace
  suspend: true
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: c, image: busybox}]
