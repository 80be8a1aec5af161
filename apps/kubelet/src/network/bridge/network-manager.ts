import { existsSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ignoreMissing, runProgram, writeFileAtomically } from '@wherry/basics';
import type { Logger } from '../../logger.ts';

/** A section of its own leaves the owner's list `unmanaged-devices` alone. */
const settings = `# Written by Wherry's kubelet: the bridge, the tunnels and the interfaces of pods.
[device-wherry]
match-device=interface-name:wherry*,interface-name:wh????????????
managed=0
`;

/**
 * Keeps NetworkManager away from the devices of the pod network. It would adopt them, and remove their addresses when it
 * switches networking off. A failure is only logged, because the network works until then.
 */
export async function excludeFromNetworkManager(
  log: Pick<Logger, 'warn'>,
  runDir = '/run/NetworkManager',
): Promise<void> {
  if (!existsSync(runDir)) return;
  const path = join(runDir, 'conf.d', 'wherry.conf');
  try {
    if ((await readFile(path, 'utf8').catch(ignoreMissing)) === settings) return;
    await mkdir(dirname(path), { recursive: true });
    await writeFileAtomically(path, settings, { mode: 0o644 });
    await runProgram('nmcli', ['general', 'reload', 'conf'], { timeoutMs: 10_000 });
  } catch (error) {
    log.warn({ err: error, path }, 'settings of NetworkManager not applied');
  }
}
