export { decodeText, readTextFile, readTextFileSync, TextEncodingError } from './text-file.ts';
