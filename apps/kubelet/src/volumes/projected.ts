import type { Pod } from '@wherry/api';
import { addConfigMap } from './config-map.ts';
import { addDownward } from './downward-api.ts';
import { addSecret } from './secret.ts';
import { fileVolumePlugin } from './volume-files.ts';

export const projectedPlugin = fileVolumePlugin({
  name: 'projected',
  inMemory: true,
  sourceOf: (volume) => volume.projected,
  addFiles(add, { sources = [], defaultMode: mode = 0o644 }, inputs) {
    const { pod, objects } = inputs;
    for (const { configMap, secret, downwardAPI, serviceAccountToken: token } of sources) {
      if (configMap) addConfigMap(add, objects, configMap, mode);
      else if (secret) addSecret(add, objects, secret, mode);
      else if (downwardAPI) addDownward(add, inputs, downwardAPI.items ?? [], mode);
      else if (token) add(token.path, { data: Buffer.from(objects.token(token)), ...tokenPermissions(pod, mode) });
    }
  },
});

/**
 * Returns the mode and the owner of a token file. If all containers of the pod run as the same user, only that user can
 * read the token.
 */
function tokenPermissions({ spec }: Pod, mode: number): { mode: number; user: number | undefined } {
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
