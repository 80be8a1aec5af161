export { decodeText, readTextFile, readTextFileSync, TextEncodingError } from './text-file.ts';
export { trustAnchors, type TrustAnchors } from './trust-anchors.ts';
export { LruCache } from './lru-cache.ts';
