export { GrpcClient, type CallObserver } from './client.ts';
export { GrpcError, ignoreNotFound, type GrpcStatus } from './error.ts';
export * from './schema.ts';
export { GrpcServer, type Handlers } from './server.ts';
