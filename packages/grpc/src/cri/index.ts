export { GrpcError, ignoreNotFound } from '../index.ts';
export * from './connect.ts';
export * from './image-damage.ts';
export * from './images.ts';
export * from './load-images.ts';
export * from './messages/configs.ts';
export * from './messages/image-service.ts';
export * from './messages/runtime-service.ts';
export * from './write-archive.ts';
