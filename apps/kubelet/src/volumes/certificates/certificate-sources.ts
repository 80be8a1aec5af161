import { withoutUnusedVolumes, type Pod, type Volume, type VolumeProjection } from '@wherry/api';
import { SizeBudget } from '../../size-budget.ts';
import { isSafeVolumePath } from '../disk/atomic-writer.ts';
import { CertificateError } from './certificate-error.ts';
import { PodCertificates, type CertificateOptions } from './pod-certificates.ts';
import { TrustBundles } from './trust-bundles.ts';
import type { CertificatesByVolume, VolumeCertificates } from './volume-certificates.ts';

/**
 * Provides the files of the sources clusterTrustBundle and podCertificate, for real and for simulated nodes.
 *
 * - read() never waits. It starts the requests and watches of a pod, and `changed` is called when to read again.
 * - A source that is not available is a problem of its volume. The other sources still have their files.
 * - forget() ends the work for a pod, and drops its keys.
 */
export class CertificateSources {
  readonly #bundles: TrustBundles;
  readonly #certificates: PodCertificates;
  readonly #podUids = new Set<string>();

  constructor(options: CertificateOptions) {
    this.#bundles = new TrustBundles(options.client, options.log, options.changed);
    this.#certificates = new PodCertificates(options);
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#certificates.run(signal);
    for (const podUid of this.#podUids) this.forget(podUid);
  }

  read(pod: Pod): CertificatesByVolume {
    if (!pod.spec.volumes?.some(hasCertificates)) return new Map();
    this.#podUids.add(pod.metadata.uid ?? '');
    const budget = new SizeBudget('the certificates in the volumes of the pod', 32);
    const volumes = withoutUnusedVolumes(pod).spec.volumes?.filter(hasCertificates) ?? [];
    return new Map(volumes.map((volume) => [volume.name, this.#readVolume(pod, volume, budget)]));
  }

  forget(podUid: string): void {
    if (!this.#podUids.delete(podUid)) return;
    this.#bundles.forget(podUid);
    this.#certificates.forget(podUid);
  }

  /** Returns the signer and the state of each podCertificate source. */
  states(): ReturnType<PodCertificates['states']> {
    return this.#certificates.states();
  }

  #readVolume(pod: Pod, { name, projected }: Volume, budget: SizeBudget): VolumeCertificates {
    const files = new Map<string, string>();
    const missing: string[] = [];
    let problem: CertificateError | undefined;
    for (const [index, source] of (projected?.sources ?? []).entries()) {
      const paths = pathsOf(source);
      try {
        // Pods from before version 0.4.0 were stored without validation of these sources.
        const invalid = paths.find((path) => !isSafeVolumePath(path));
        if (invalid !== undefined) throw new CertificateError(`invalid path in a volume: ${invalid}`);
        // This ends the work for the remaining sources once the budget is used up.
        budget.spend(0);
        const found = this.#readSource(pod, `${name}/${index}`, source);
        for (const text of found.values()) budget.spend(text.length);
        for (const [path, text] of found) files.set(path, text);
      } catch (error) {
        missing.push(...paths.filter(isSafeVolumePath));
        if (problem !== undefined && !problem.isEarly) continue;
        problem = error instanceof CertificateError ? error : new CertificateError((error as Error).message);
      }
    }
    return { files, missing, problem };
  }

  #readSource(
    pod: Pod,
    id: string,
    { clusterTrustBundle: bundle, podCertificate }: VolumeProjection,
  ): Map<string, string> {
    const files = new Map<string, string>();
    if (bundle) files.set(bundle.path, this.#bundles.read(pod.metadata.uid ?? '', bundle));
    if (podCertificate === undefined) return files;
    const { credentialBundlePath, keyPath, certificateChainPath } = podCertificate;
    const { key, chain } = this.#certificates.read(pod, id, podCertificate);
    if (credentialBundlePath) files.set(credentialBundlePath, key + chain);
    if (keyPath) files.set(keyPath, key);
    if (certificateChainPath) files.set(certificateChainPath, chain);
    return files;
  }
}

function hasCertificates({ projected }: Volume): boolean {
  return projected?.sources?.some((source) => source.clusterTrustBundle ?? source.podCertificate) ?? false;
}

function pathsOf({ clusterTrustBundle, podCertificate }: VolumeProjection): string[] {
  const { credentialBundlePath, keyPath, certificateChainPath } = podCertificate ?? {};
  const paths = [credentialBundlePath, keyPath, certificateChainPath].flatMap((path) => path || []);
  return clusterTrustBundle ? [clusterTrustBundle.path ?? '', ...paths] : paths;
}
