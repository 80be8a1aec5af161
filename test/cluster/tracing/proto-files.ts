import { join } from 'node:path';
import { programPath } from '../../harness/programs.ts';

/** The folder in which scripts/programs has put Debian's definition of OTLP. */
export const protoFolder = programPath('otlp-proto');

/** The service comes first. */
export const protoFiles = [
  'collector/trace/v1/trace_service',
  'trace/v1/trace',
  'resource/v1/resource',
  'common/v1/common',
].map((name) => join(protoFolder, `opentelemetry/proto/${name}.proto`));
