// The timer of systemd runs this program. It becomes `wherry maintain` only if that command may have work.
import { programPath } from '@wherry/bundle/program-path';
import { clusterPaths } from './host/paths.ts';
import { findCurrentIdleRecord } from './life-cycle/maintenance/idle-record.ts';
import { findMissingImages } from './runtimes/missing-images.ts';

const args = process.argv.slice(2);
const home = args[0]?.replace(/^--home=/, '');

// After an error, the command repeats the check and reports the error.
if (await isIdle().catch(() => false)) process.exit();
process.execve!(process.execPath, [process.execPath, programPath('wherry'), 'maintain', ...args], process.env);

async function isIdle(): Promise<boolean> {
  const record = await findCurrentIdleRecord(clusterPaths(home), new Date());
  if (record === undefined) return false;
  const missing = await findMissingImages(record.images.endpoint, record.images.names);
  return missing?.length === 0;
}
