import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkoutRoot, condaProgram } from '../programs.ts';
import { ok } from '../run.ts';
import type { Host } from './host.ts';

const manifest = readFileSync(join(checkoutRoot, 'deploy/addons/ingress.yaml'), 'utf8');
const image = /image: (\S+)/.exec(manifest)?.[1] ?? '';
/** As in the published image, the program is in /usr/local/bin, and there is a `cp`. */
const build = `tar -ch --transform='s,.*/traefik$,usr/local/bin/traefik,' "$1" /bin/cp $(ldd /bin/cp | grep -o '/[^ ]*') |
docker import --change 'ENTRYPOINT ["/usr/local/bin/traefik"]' --change 'ENV PATH=/bin' - "$2"`;

/** Gives the Docker engine of a host, or the local one, the image of the add-on "ingress", from conda-forge's Traefik. */
export async function loadTraefikImage(host?: Pick<Host, 'ok'>): Promise<void> {
  const args = ['-ec', build, 'sh', condaProgram('traefik'), image];
  const options = { timeoutMs: 280_000 };
  await (host === undefined ? ok('sh', args, options) : host.ok(['sh', ...args], options));
}
