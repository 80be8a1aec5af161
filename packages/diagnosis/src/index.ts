export { diagnose, examine, findingsAbout, findingsInNamespace, type Report } from './diagnose.ts';
export { fieldOwnersOf, isKubernetes } from './field-owners.ts';
export {
  confidenceMeanings,
  formatRef,
  keyOf,
  refOf,
  type AffectedObject,
  type Finding,
  type ObjectRef,
} from './finding.ts';
export { gatewayGroup, gatewaysOf, servicesOf, type Route } from './gateway-api.ts';
export { clusterDns, hostNamesOf } from './graph/declared.ts';
export type { Dependency } from './graph/dependency.ts';
export { dependencyGraph, graphOf, type DependencyGraph } from './graph/graph.ts';
export { onlyAddresses } from './graph/named-services.ts';
export { managerMarks, managerOf, type Manager } from './managers.ts';
export { mergeFindings } from './merge-findings.ts';
export { describeNotExamined } from './not-examined.ts';
export type { Answer, AnswerStep } from './questions/answer.ts';
export { explainAccess } from './questions/access.ts';
export type { Placement } from '@wherry/scheduling';
export { preferencesOfPods, whyPodsDoNotFit } from './checks/scheduling/pod-placement.ts';
export { autoscalersOf } from './repairs/autoscalers.ts';
export { managerIn } from './repairs/manager-advice.ts';
export type { AccessQuestion } from './repairs/grant-access.ts';
export { explainConnection, parseServiceAddress, type ConnectionQuestion } from './questions/connection.ts';
export { readSnapshot, type ReadOptions } from './read-snapshot.ts';
export type { Get } from './reading/lister.ts';
export type { Reason } from './reasons.ts';
export { summarizeCluster, type Summary } from './summaries.ts';
export { listKey, type CertificateFacts, type Kind, type Snapshot } from './snapshot.ts';
export { apiGroupOf, isCustom, withUniqueKind } from './kinds.ts';
export { countOf, listNames, suggestion, titleOf } from './wording.ts';
export { laterPodsOf, type Workload } from './later-pods.ts';
export { allContainers, podSpecOrEmpty } from './repairs/pod-templates.ts';
export { ClusterView } from './cluster-view.ts';
export { sourcesOf } from './repairs/references.ts';
