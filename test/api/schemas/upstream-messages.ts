import { readFileSync } from 'node:fs';
import protobuf from 'protobufjs';
import { upstreamFiles } from './upstream-files.ts';

const root = new protobuf.Root();
for (const file of upstreamFiles('**/generated.proto')) protobuf.parse(readFileSync(file, 'utf8'), root);
root.resolveAll();

/** Returns upstream's protobuf message for the ID of a schema. */
export function findMessage(id: string): protobuf.Type | null {
  return root.lookup(id.replace(/^io\.k8s\./, '.k8s.io.').replaceAll('-', '_')) as protobuf.Type | null;
}
