import { Gauge, type Registry } from '@wherry/daemon/metrics';
import type { CertificateSources } from '../volumes/certificates/certificate-sources.ts';

export function registerPodCertificateMetrics(registry: Registry, certificates: CertificateSources): void {
  new Gauge({
    name: 'kubelet_podcertificate_states',
    help: 'Number of podCertificate sources in the volumes of pods, by signer and state.',
    labelNames: ['signer_name', 'state'],
    registers: [registry],
    collect() {
      this.reset();
      for (const { signerName, state } of certificates.states()) this.inc({ signer_name: signerName, state });
    },
  });
}
