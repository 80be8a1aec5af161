import { join } from 'node:path';
import { writeFileAtomically } from '@wherry/basics';
import { readRecord } from '../../files.ts';
import type { Logger } from '../../logger.ts';

/** The settings of the bridge that come from the apiserver. Static pods need them while none answers. */
export interface RecordedRange {
  /** One range, or two with a comma between them. */
  readonly podCidr: string;
  readonly mtu: number;
}

export function readRecordedRange(dir: string, log: Logger): Promise<RecordedRange | undefined> {
  return readRecord<RecordedRange & { version: unknown }>(join(dir, 'range.json'), ({ version }) => version === 1, log);
}

export function recordRange(dir: string, range: RecordedRange): Promise<void> {
  return writeFileAtomically(join(dir, 'range.json'), JSON.stringify({ version: 1, ...range }));
}
