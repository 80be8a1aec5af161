import { createCa } from '@wherry/pki';
import { dryRun, mapOf, nameOf, times, type Case, type Scene } from './scene.ts';

const group = '/apis/certificates.k8s.io/v1';
const metadata = { name: 'a' };
const signerName = 'example.com/a';
const begin = '-----BEGIN A-----\n';

const bundle = (trustBundle: string) => dryRun(`${group}/clustertrustbundles`, { metadata, spec: { trustBundle } });

function podWithCertificates(scene: Scene, certificates: object[]) {
  const sources = certificates.map((fields) => ({ podCertificate: { signerName, keyType: 'ED25519', ...fields } }));
  const spec = { containers: [{ name: 'a', image: 'a' }], volumes: [{ name: 'v', projected: { sources } }] };
  return dryRun(scene.path('pods'), { metadata, spec });
}

export const certificateCases: readonly Case[] = [
  {
    name: 'a trust bundle with many equal certificates',
    largest: 1_800,
    small: 50,
    status: 422,
    prepare: async (n) => bundle((await createCa('a')).cert.repeat(n)),
  },
  {
    name: 'a trust bundle with PEM blocks that never end',
    largest: 58_000,
    status: 422,
    prepare: (n) => bundle(begin.repeat(n)),
  },
  {
    name: 'a signing request with PEM blocks that never end',
    largest: 120_000,
    status: 422,
    isCore: true,
    prepare: (n) =>
      dryRun(`${group}/certificatesigningrequests`, { metadata, spec: { signerName, request: btoa(begin.repeat(n)) } }),
  },
  {
    name: 'a pod with many certificates',
    largest: 12_000,
    status: 201,
    prepare: (n, scene) =>
      podWithCertificates(
        scene,
        times(n, (i) => ({ keyPath: nameOf(i) })),
      ),
  },
  {
    name: 'a pod certificate with many invalid annotations',
    largest: 99_000,
    status: 422,
    prepare: (n, scene) => podWithCertificates(scene, [{ keyPath: 'a', userAnnotations: mapOf(n, '') }]),
  },
];
