export * from './disk.ts';
export { openLevelDisk } from './level-disk.ts';
export { openDataDirectory } from './data-directory.ts';
export {
  type BeforeBatch,
  MemoryDataDirectory,
  type MemoryDataDirectoryOptions,
  MemoryDisk,
  type PowerCut,
} from './memory-data-directory.ts';
export {
  checksumBytes,
  decodeWithChecksum,
  encodeWithChecksum,
  isRecordIntact,
  recordChecksum,
  writeRecordChecksum,
} from './checksum.ts';
