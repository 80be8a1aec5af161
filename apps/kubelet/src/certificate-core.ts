// The kubelet's code for the certificates and trust bundles of pods, which simulated nodes use too.
export { CertificateSources } from './volumes/certificates/certificate-sources.ts';
export type { CertificateOptions } from './volumes/certificates/pod-certificates.ts';
export {
  certificateWarning,
  withEarlierFiles,
  type CertificatesByVolume,
} from './volumes/certificates/volume-certificates.ts';
