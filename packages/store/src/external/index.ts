export { openExternalStore, type ExternalStorage } from './external-store.ts';
export { defaultExternalLimits, type ExternalLimits, type ExternalStoreOptions } from './options.ts';
