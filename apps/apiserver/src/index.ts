export { readServiceAccountKeys, type ServiceAccountKeys } from './access/authentication/service-account-keys.ts';
export { defaults, type ApiserverOptions } from './options.ts';
export type { AnswerFault, FaultInjector, FaultRequest, OpenWatch, WatchFaults } from './request/faults.ts';
export { startApiserver, type Apiserver } from './server.ts';
export type { BackendRequest } from './streaming/connector.ts';
export { storedFormOf } from './stored-form.ts';
export { matchesRule } from './admission/dynamic/match-rules.ts';
