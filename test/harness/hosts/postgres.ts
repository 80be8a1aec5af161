import { realpathSync } from 'node:fs';
import type { Host } from './host.ts';
import { programPath } from '../programs.ts';

const image = 'wherry-test/postgres:1';
const nobody = 65_534;
/** The programs look for their files in the folder in which they were first installed. */
const build = `prefix=$(dirname "$("$1"/bin/pg_config --sharedir)")
libraries=$(ldd /bin/sh /bin/rm "$1"/bin/postgres "$1"/bin/psql | grep -oE '\\s/(usr/)?lib[^ ]*' | sort -u)
tar -c -C "$1" --transform="s,^,.$prefix/,S" bin lib share -f "$3"
tar -rhf "$3" /bin/sh /bin/rm /etc/passwd $libraries
docker import --change "ENV PATH=$prefix/bin:/bin PGDATA=/data/pg PGHOST=127.0.0.1 PGDATABASE=postgres" "$3" "$2"`;

/** Builds an image from conda-forge's PostgreSQL, because the tests reach no registry. */
export async function loadPostgresImage(host: Host): Promise<void> {
  await host.ok([
    'sh',
    '-ec',
    build,
    'sh',
    realpathSync(programPath('postgres')),
    image,
    `${host.folder}/postgres.tar`,
  ]);
}

/** Returns a StatefulSet whose pod NAME-0 has the claim data-NAME-0. */
export function postgresManifest(name: string, node: string): string {
  const labels = { app: name };
  const start = 'test -d $PGDATA || initdb --no-sync; exec postgres -k "" -c autovacuum=off';
  const spec = {
    nodeSelector: { 'kubernetes.io/hostname': node },
    tolerations: [{ operator: 'Exists' }],
    securityContext: { runAsUser: nobody, runAsGroup: nobody },
    containers: [{ name, image, command: ['sh', '-ec', start], volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return JSON.stringify({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    },
  });
}
