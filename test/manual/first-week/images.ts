import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../../harness/hosts/host.ts';
import { loadPostgresImage } from '../../harness/hosts/postgres.ts';
import { loadTraefikImage } from '../../harness/hosts/traefik.ts';
import { checkoutRoot, condaProgram, programPath } from '../../harness/programs.ts';

const timeoutMs = 280_000;

const programsByManifest = {
  'docs/first-week/miniflux.yaml': programPath('miniflux'),
  'docs/monitoring/prometheus.yaml': condaProgram('prometheus'),
};

/** The programs need at most the C library. */
const importProgram = String.raw`tar -ch "$1" $(ldd /bin/sh | grep -o '/[^ ]*') |
docker import --change "ENTRYPOINT [\"$1\"]" - "$2"`;

/** Adds the parts of the official image that the manifest uses: the user, the stop signal and POSTGRES_PASSWORD. */
const buildPostgres = `cd "$(mktemp -d)"
echo 'postgres:x:999:999::/:/bin/sh' > passwd
cat > start <<'END'
if [ ! -d "$PGDATA" ]; then
  echo "$POSTGRES_PASSWORD" | initdb --no-sync --encoding=UTF8 --pwfile=/dev/stdin
  echo 'host all all all scram-sha-256' >> "$PGDATA/pg_hba.conf"
fi
exec postgres -k '' -h '*'
END
cat > Dockerfile <<'END'
FROM wherry-test/postgres:1
COPY passwd start /etc/
STOPSIGNAL SIGINT
CMD ["sh", "-e", "/etc/start"]
END
docker build --tag "$1" .`;

/** Gives a host the images of the page. The tests reach no registry, so these contain Debian's and conda-forge's builds. */
export async function loadImages(host: Host): Promise<void> {
  for (const [manifest, program] of Object.entries(programsByManifest))
    await host.ok(['sh', '-ec', importProgram, 'sh', program, imageOf(manifest)], { timeoutMs });
  await loadTraefikImage(host);
  await loadPostgresImage(host);
  await host.ok(['sh', '-ec', buildPostgres, 'sh', imageOf('docs/first-week/database.yaml')], { timeoutMs });
}

function imageOf(manifest: string): string {
  return /image: (docker\.io\S+)/.exec(readFileSync(join(checkoutRoot, manifest), 'utf8'))![1]!;
}
