export * from './attachment-files.ts';
export * from './configuration.ts';
export * from './plugins.ts';
