import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { toLayer, writeImageArchive } from '@wherry/grpc/cri';
import { condaProgram } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';

export const argoImage = 'gitops-test/argocd:1';
export const redisImage = 'gitops-test/redis:1';

/** Argo CD is one program, whose name selects the server. Its manifests and its repo server also run programs of the system. */
const writeFiles = `set -e
mkdir -p files/usr/local/bin files/bin files/etc
mkdir -m 1777 files/tmp
echo 'argocd:x:999:999::/tmp:/bin/sh' > files/etc/passwd
for server in server repo-server application-controller applicationset-controller; do
  ln -s "$1/argocd" "files/usr/local/bin/argocd-$server"
done
ln -s "$1/argocd" "$1/redis-server" files/usr/local/bin
for name in sh cp ln git; do cp "$(command -v $name)" files/bin; done
libraries=$(ldd "$1/argocd" "$1/redis-server" files/bin/* | grep -o '/[^ ]* (0x' | cut -d' ' -f1 | xargs realpath -s | sort -u)
tar -cf layer.tar -C files .
tar -rhf layer.tar "$1/argocd" "$1/redis-server" $libraries`;

/**
 * Writes the images of Argo CD and Redis to an archive in the folder, and returns its path. They are built from
 * conda-forge's packages and this host's git, because the tests reach no registry.
 */
export async function writeArgoImages(folder: string): Promise<string> {
  await ok('sh', ['-c', writeFiles, 'sh', dirname(condaProgram('argocd'))], { cwd: folder });
  const layers = [toLayer(await readFile(join(folder, 'layer.tar')))];
  const common = { User: '999', Env: ['PATH=/usr/local/bin:/bin', 'ARGOCD_GPG_ENABLED=false'] };
  const images = [
    { names: [argoImage], configuration: common, layers },
    { names: [redisImage], configuration: { ...common, Entrypoint: ['redis-server'] }, layers },
  ];
  const archive = join(folder, 'images.tar');
  await writeFile(archive, writeImageArchive(images));
  return archive;
}
