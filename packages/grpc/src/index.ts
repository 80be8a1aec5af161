export { GrpcClient, GrpcError, type CallObserver } from './client.ts';
export * from './schema.ts';
