import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '../../logger.ts';

/** Sets a sysctl, such as `net/ipv4/ip_forward`, unless it already has the value. */
export async function setSysctl(name: string, value: string, log: Logger): Promise<void> {
  const path = join('/proc/sys', name);
  const before = (await readFile(path, 'utf8')).trim();
  if (before === value) return;
  await writeFile(path, value);
  log.info({ name: name.replaceAll('/', '.'), before, value }, 'sysctl set');
}
