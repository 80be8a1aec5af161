export { copyOnThisHost } from './copy-on-this-host.ts';
export { checkFreeSpace } from './free-space.ts';
export { inspectFolder, type Inspection } from './inspect-folder.ts';
export { receiveFolder } from './receive-folder.ts';
export { sendFolder } from './send-folder.ts';
