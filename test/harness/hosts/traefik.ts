import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkoutRoot } from '../programs.ts';
import { loadCondaImage } from './conda-image.ts';

const manifest = readFileSync(join(checkoutRoot, 'deploy/addons/ingress.yaml'), 'utf8');

/** Gives the local Docker engine the image of the add-on "ingress". */
export async function loadTraefikImage(): Promise<void> {
  await loadCondaImage('traefik', /image: (\S+)/.exec(manifest)?.[1] ?? '');
}
