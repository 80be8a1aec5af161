export { diagnose, findingsAbout, findingsInNamespace } from './diagnose.ts';
export { formatRef, type AffectedObject, type Finding, type ObjectRef } from './finding.ts';
export { gatewayGroup, gatewaysOf, servicesOf, type Route } from './gateway-api.ts';
export type { Answer, AnswerStep } from './questions/answer.ts';
export { explainAccess } from './questions/access.ts';
export type { AccessQuestion } from './repairs/grant-access.ts';
export { explainConnection, parseServiceAddress, type ConnectionQuestion } from './questions/connection.ts';
export { readSnapshot, withUniqueKind, type Get, type ReadOptions } from './read-snapshot.ts';
export type { Snapshot } from './snapshot.ts';
