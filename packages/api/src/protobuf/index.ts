export * from './decode.ts';
export * from './encode.ts';
export * from './messages.ts';
export * from './protobuf-reader.ts';
export * from './protobuf-writer.ts';
