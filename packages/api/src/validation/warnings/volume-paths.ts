import type { Volume, VolumeProjection } from '../../types/core/volume.ts';

interface VolumeFile {
  readonly path: string;
  /** The source of the file in a projected volume, such as `Secret "a"`. */
  readonly source?: string | undefined;
}

/** Each file is compared with all earlier ones, so only this many files of a volume are checked. */
const maxFiles = 100;

/** Warns of files in a volume that have the same path, or of which one would have to be the directory of the other. */
export function* volumePathWarnings({ name, configMap, secret, downwardAPI, projected }: Volume): Iterable<string> {
  const volume = (type: string): string => `volume ${JSON.stringify(name)} (${type})`;
  if (configMap) yield* overlaps(volume(named('ConfigMap', configMap.name)), configMap.items);
  if (secret) yield* overlaps(volume(named('Secret', secret.secretName)), secret.items);
  if (downwardAPI) yield* overlaps(volume('DownwardAPI'), downwardAPI.items);
  const sources = projected?.sources ?? [];
  if (sources.some((source) => Object.values(source).every((value) => value === undefined)))
    yield `${volume('Projected')} has no sources provided`;
  yield* overlaps(volume('Projected'), sources.flatMap(projectedFiles));
}

function projectedFiles(projection: VolumeProjection): VolumeFile[] {
  const {
    configMap,
    secret,
    downwardAPI,
    serviceAccountToken,
    clusterTrustBundle: bundle,
    podCertificate,
  } = projection;
  const from = (source: string, files: readonly VolumeFile[] = []) => files.map(({ path }) => ({ path, source }));
  if (configMap) return from(named('ConfigMap', configMap.name), configMap.items);
  if (secret) return from(named('Secret', secret.name), secret.items);
  if (downwardAPI) return from('DownwardAPI', downwardAPI.items);
  if (bundle) return from(named('ClusterTrustBundle', bundle.name ?? bundle.signerName), [bundle]);
  if (podCertificate) {
    return [
      { path: podCertificate.certificateChainPath ?? '', source: 'PodCertificate chain' },
      { path: podCertificate.keyPath ?? '', source: 'PodCertificate key' },
      { path: podCertificate.credentialBundlePath ?? '', source: 'PodCertificate credential bundle' },
    ].filter(({ path }) => path !== '');
  }
  return serviceAccountToken ? from('ServiceAccountToken', [serviceAccountToken]) : [];
}

function named(kind: string, name = ''): string {
  return `${kind} ${JSON.stringify(name)}`;
}

function* overlaps(volume: string, files: readonly VolumeFile[] = []): Iterable<string> {
  const earlier: { readonly directory: string; readonly shown: string }[] = [];
  for (const { path, source } of files.slice(0, maxFiles)) {
    const directory = path.endsWith('/') ? path : `${path}/`;
    const shown = source === undefined ? JSON.stringify(path) : `${JSON.stringify(path)} (${source})`;
    for (const other of earlier) {
      if (directory.startsWith(other.directory) || other.directory.startsWith(directory))
        yield `${volume}: overlapping paths: ${shown} with ${other.shown}`;
    }
    earlier.push({ directory, shown });
  }
}
