import { clusterTrustBundles, type ClusterTrustBundle, type ClusterTrustBundleProjection } from '@wherry/api';
import { matchesLabelSelector } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import type { Logger } from '../../logger.ts';
import { CertificateError } from './certificate-error.ts';
import { cleanCertificates } from './clean-certificates.ts';
import { SharedWatch } from './shared-watch.ts';

/** Provides the files of clusterTrustBundle sources. */
export class TrustBundles {
  readonly #watch: SharedWatch<ClusterTrustBundle>;
  /** The names of the bundles and signers that each pod uses, by its uid. */
  readonly #names = new Map<string, Set<string | undefined>>();
  readonly #parsed = new WeakMap<ClusterTrustBundle, readonly string[]>();

  constructor(client: RestClient, log: Logger, notify: (podUid: string) => void) {
    this.#watch = new SharedWatch(clusterTrustBundles, {
      client,
      log,
      notify,
      indexers: { signer: ({ spec }) => (spec.signerName ? [spec.signerName] : []) },
      concerns: (podUid, { metadata, spec }) =>
        [metadata.name, spec.signerName].some((name) => this.#names.get(podUid)?.has(name)),
    });
  }

  /** Returns the selected certificates without duplicates. The pod is notified of changes until forget(). */
  read(podUid: string, source: ClusterTrustBundleProjection): string {
    const names = this.#names.get(podUid) ?? new Set();
    this.#names.set(podUid, names.add(source.name ?? source.signerName));
    this.#watch.add(podUid);
    const certificates = new Set(this.#select(source).flatMap((bundle) => this.#certificatesOf(bundle)));
    // With a fixed order, a restart of the kubelet does not change the file.
    return [...certificates].sort().join('');
  }

  forget(podUid: string): void {
    this.#names.delete(podUid);
    this.#watch.remove(podUid);
  }

  #select({ name, signerName, labelSelector, optional }: ClusterTrustBundleProjection): ClusterTrustBundle[] {
    const { store, failure } = this.#watch;
    if (store === undefined) {
      const message = 'ClusterTrustBundle informer has not yet synced';
      throw new CertificateError(failure ? `${message}: ${failure.message}` : message, { isEarly: !failure });
    }
    if (name !== undefined) {
      const bundle = store.get(name);
      if (bundle !== undefined) return [bundle];
      if (optional) return [];
      throw new CertificateError(
        `while getting ClusterTrustBundle: clustertrustbundle.certificates.k8s.io ${JSON.stringify(name)} not found`,
      );
    }
    if (signerName === undefined)
      throw new CertificateError('ClusterTrustBundle projection requires either name or signerName to be set');
    const ofSigner = store.byIndex('signer', signerName);
    const selected = ofSigner.filter(({ metadata }) => matchesLabelSelector(labelSelector, metadata.labels));
    if (selected.length > 0 || optional) return selected;
    throw new CertificateError('combination of signerName and labelSelector matched zero ClusterTrustBundles');
  }

  #certificatesOf(bundle: ClusterTrustBundle): readonly string[] {
    const certificates = this.#parsed.get(bundle) ?? cleanCertificates(bundle.spec.trustBundle);
    this.#parsed.set(bundle, certificates);
    return certificates;
  }
}
