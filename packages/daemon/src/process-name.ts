import { writeFileSync } from 'node:fs';
import type { Logger } from './logger.ts';

/**
 * Sets the name that `ps`, `top` and `pgrep` show for this process. Linux keeps its first 15 characters.
 * `process.title` would also overwrite the arguments, by which the commands of `wherry` find their daemons.
 */
export function setProcessName(name: string, log: Logger): void {
  if (process.platform !== 'linux') return;
  try {
    writeFileSync('/proc/self/comm', name);
  } catch (error) {
    // A sandbox or a security policy may forbid this, and the daemon works without the name.
    log.info({ err: error }, 'process name not set');
  }
}
