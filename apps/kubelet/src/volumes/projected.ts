import { normalize } from 'node:path/posix';
import type { Pod } from '@wherry/api';
import { withEarlierFiles } from './certificates/volume-certificates.ts';
import { addConfigMap } from './config-map.ts';
import { readVolumeFiles } from './disk/atomic-writer.ts';
import { addDownward } from './downward-api.ts';
import { addSecret } from './secret.ts';
import { fileVolumePlugin } from './volume-files.ts';

const filesPlugin = fileVolumePlugin({
  name: 'projected',
  inMemory: true,
  sourceOf: ({ name, projected }) => projected && { ...projected, name },
  addFiles(add, { name, sources = [], defaultMode: mode = 0o644 }, inputs) {
    const { pod, objects } = inputs;
    const permissions = credentialPermissions(pod, mode);
    for (const [path, text] of objects.certificates?.get(name)?.files ?? [])
      add(path, { data: Buffer.from(text), ...permissions });
    for (const { configMap, secret, downwardAPI, serviceAccountToken: token } of sources) {
      if (configMap) addConfigMap(add, objects, configMap, mode);
      else if (secret) addSecret(add, objects, secret, mode);
      else if (downwardAPI) addDownward(add, inputs, downwardAPI.items ?? [], mode);
      else if (token) add(token.path, { data: Buffer.from(objects.token(token)), ...permissions });
    }
  },
});

/**
 * Only a new volume waits for its certificates and trust bundles. Later, a source that is not available keeps the files
 * that it has, and the other files are still updated. A kubelet that has restarted finds these files only in the volume.
 */
export const projectedPlugin: typeof filesPlugin = {
  ...filesPlugin,
  async setUp(source, request) {
    const current = request.objects.certificates?.get(source.name);
    if (current?.problem === undefined) return filesPlugin.setUp(source, request);
    const written = await readVolumeFiles(request.dir);
    if (written === undefined) throw current.problem;
    const kept = withEarlierFiles(current, (path) => written.get(normalize(path))?.toString());
    const objects = { ...request.objects, certificates: new Map([[source.name, kept]]) };
    return filesPlugin.setUp(source, { ...request, objects });
  },
};

/**
 * Returns the mode and the owner of tokens, keys and certificates. If all containers of the pod run as the same user,
 * only that user can read them.
 */
function credentialPermissions({ spec }: Pod, mode: number): { mode: number; user: number | undefined } {
  const user = commonUser(spec);
  return { mode: user !== undefined || spec.securityContext?.fsGroup !== undefined ? 0o600 : mode, user };
}

/** Returns the uid that all containers run as, or undefined if they differ. */
function commonUser(spec: Pod['spec']): number | undefined {
  const containers = [...(spec.initContainers ?? []), ...spec.containers];
  const users = new Set(
    containers.map(({ securityContext }) => securityContext?.runAsUser ?? spec.securityContext?.runAsUser),
  );
  return users.size === 1 ? [...users][0] : undefined;
}
