export * from './atomic-write.ts';
export * from './duration.ts';
export * from './ip.ts';
export { LruCache } from './lru-cache.ts';
export * from './poll.ts';
export * from './run-program.ts';
export { decodeText, readTextFile, readTextFileSync, TextEncodingError } from './text-file.ts';
export { trustAnchors, type TrustAnchors } from './trust-anchors.ts';
export * from './varint.ts';
