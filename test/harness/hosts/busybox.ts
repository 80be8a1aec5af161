import { programPath } from '../programs.ts';
import { ok } from '../run.ts';
import type { Host } from './host.ts';

export const busyboxImage = 'busybox:1.35';
const build = `cd "$(mktemp -d)"; chmod 755 .; mkdir bin etc root; mkdir -m 1777 tmp; cp "$1" bin/busybox
for name in $(bin/busybox --list | grep -vx busybox); do ln bin/busybox "bin/$name"; done
printf 'root:x:0:0::/root:/bin/sh\\n' > etc/passwd; printf 'root:x:0:\\n' > etc/group
tar -c . | docker import - "$2"`;

/** Gives the Docker engine of a host, or the local one, an image with Debian's busybox. */
export async function loadBusyboxImage(host?: Pick<Host, 'ok'>): Promise<void> {
  const args = ['-ec', build, 'sh', programPath('busybox'), busyboxImage];
  await (host === undefined ? ok('sh', args) : host.ok(['sh', ...args]));
}
