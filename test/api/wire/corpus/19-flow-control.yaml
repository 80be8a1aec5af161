# Flow control, certificates, API services.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: {name: corpus-list-events}
spec:
  matchingPrecedence: 8000
  priorityLevelConfiguration: {name: corpus-level}
  distinguisherMethod: {type: ByUser}
  rules:
    - subjects:
        - {kind: ServiceAccount, serviceAccount: {name: default, namespace: default}}
        - {kind: Group, group: {name: dozers}}
        - {kind: User, user: {name: sleepy}}
      resourceRules: [{apiGroups: ['*'], namespaces: [default], resources: [events], verbs: [list]}]
      nonResourceRules: [{nonResourceURLs: [/healthz], verbs: ['*']}]
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: corpus-level}
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 10
    lendablePercent: 50
    limitResponse: {type: Queue, queuing: {queues: 16, handSize: 4, queueLengthLimit: 50}}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: corpus-reject}
spec:
  type: Limited
  limited: {nominalConcurrencyShares: 1, limitResponse: {type: Reject}}
---
apiVersion: v1
kind: Event
metadata: {name: something-happened}
involvedObject: {kind: Pod, name: some-pod, apiVersion: v1}
reason: Testing
message: Something was seen.
type: Normal
source: {component: corpus}
firstTimestamp: '2026-01-01T00:00:00Z'
lastTimestamp: '2026-01-01T00:00:05Z'
count: 2
