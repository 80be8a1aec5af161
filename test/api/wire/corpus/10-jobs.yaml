# Jobs.
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  backoffLimit: 4
  template:
    spec:
      restartPolicy: Never
      containers:
        - {name: pi, image: 'perl:5.34.0', command: [perl, -Mbignum=bpi, -wle, 'print bpi(2000)']}
---
apiVersion: batch/v1
kind: Job
metadata: {name: indexed}
spec:
  completions: 5
  parallelism: 3
  completionMode: Indexed
  backoffLimitPerIndex: 1
  maxFailedIndexes: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: worker, image: busybox, command: [sh, -c, 'echo $JOB_COMPLETION_INDEX']}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: cleaned-up}
spec:
  ttlSecondsAfterFinished: 100
  activeDeadlineSeconds: 300
  suspend: true
  podReplacementPolicy: Failed
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: c, image: busybox}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: failure-policy}
spec:
  completions: 12
  parallelism: 3
  backoffLimit: 6
  podFailurePolicy:
    rules:
      - action: FailJob
        onExitCodes: {containerName: main, operator: In, values: [42]}
      - action: Ignore
        onPodConditions: [{type: DisruptionTarget, status: 'True'}]
      - action: Count
        onExitCodes: {operator: NotIn, values: [1, 2]}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: bash, command: [bash, -c, exit 42]}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: success-policy}
spec:
  parallelism: 10
  completions: 10
  completionMode: Indexed
  successPolicy:
    rules:
      - {succeededIndexes: '0,2-3', succeededCount: 1}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: python, command: [python3, -c, 'import sys; sys.exit(0)']}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: own-selector}
spec:
  manualSelector: true
  selector: {matchLabels: {job: own}}
  template:
    metadata: {labels: {job: own}}
    spec:
      restartPolicy: Never
      containers: [{name: c, image: busybox}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: managed-elsewhere}
spec:
  managedBy: example.com/controller
  template:
    spec:
      restartPolicy: Never
      containers: [{name: c, image: busybox}]
