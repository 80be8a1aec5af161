import { existsSync } from 'node:fs';
import { programPath } from './program-path.ts';

/** Apps that run in pods. Each one has an image, which manifests name as `wherry/<app>:1`. */
export const podPrograms: readonly string[] = [
  'cluster-dns',
  'metrics-server',
  'cloud-controller-manager',
  'dashboard',
].filter((app) => existsSync(programPath(app)));
