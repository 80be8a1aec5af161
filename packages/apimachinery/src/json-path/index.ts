export * from './evaluate.ts';
export * from './parse.ts';
