import { globSync, readFileSync } from 'node:fs';
import { constants, inflateRawSync } from 'node:zlib';
import protobuf from 'protobufjs';
import descriptor from 'protobufjs/ext/descriptor/index.js';
import { condaProgram, programPath } from '../../harness/programs.ts';

/** Returns the files that match a pattern in the Go modules of Kubernetes 1.36. */
export function upstreamFiles(pattern: string): string[] {
  return globSync(programPath(`k8s-{api,apimachinery,apiextensions-apiserver}/**/${pattern}`));
}

/** Reads the messages of 1.36. No package has those of APIService, so they come from the apiserver of 1.34. */
export function readUpstreamMessages(): protobuf.Root {
  const root = new protobuf.Root();
  for (const file of upstreamFiles('generated.proto')) protobuf.parse(readFileSync(file, 'utf8'), root);
  const name = 'k8s.io.kube_aggregator.pkg.apis.apiregistration.v1';
  const file = descriptor.FileDescriptorProto.decode(
    findDescriptor(readFileSync(condaProgram('kube-apiserver')), name),
  );
  // The extension for descriptors adds this method without a type.
  const types = protobuf.Type as unknown as { fromDescriptor(message: object): protobuf.Type };
  for (const message of (file as unknown as { messageType: object[] }).messageType)
    root.define(name).add(types.fromDescriptor(message));
  root.resolveAll();
  return root;
}

function findDescriptor(program: Buffer, packageName: string): Buffer {
  const gzipHeader = Buffer.from('1f8b08000000000002ff', 'hex');
  for (let at = program.indexOf(gzipHeader); at >= 0; at = program.indexOf(gzipHeader, at + 1)) {
    const data = inflateRawSync(program.subarray(at + gzipHeader.length), { finishFlush: constants.Z_SYNC_FLUSH });
    if (data.includes(`.proto\x12${String.fromCharCode(packageName.length)}${packageName}`)) return data;
  }
  throw new Error(`the program has no descriptor of ${packageName}`);
}
