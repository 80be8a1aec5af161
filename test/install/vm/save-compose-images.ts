// Builds the images of docker-compose.yml, and writes their archive to the standard output. Run it in scripts/sandbox.
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { ComposeHost } from '../../harness/hosts/compose-host.ts';

await using host = await ComposeHost.start('bare');
const archive = join(host.folder, 'images.tar');
await host.docker('save', `--output=${archive}`, 'wherry/daemons:compose', 'wherry/node:compose');
await pipeline(createReadStream(archive), process.stdout);
