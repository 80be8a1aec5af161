import { expect } from 'vitest';
import { withVolume } from '../objects.ts';
import { web } from '../set-ups/set-up.ts';
import { problemsOf } from './run-repair.ts';
import { passes, type Action, type Case, type FaultTable, type Step } from './steps.ts';

const signerName = 'example.com/pods';
const podCertificate = { signerName, keyType: 'ED25519', keyPath: 'key' };
const startsSigner: Action = (cluster) => cluster.startSigner();

const waitsFor = (source: object, cause: string): Step[] => [
  web(withVolume({ projected: { sources: [source] } })),
  passes('40s'),
  ({ commands }) => commands.eventually(async () => expect((await problemsOf(commands))[0]?.cause).toContain(cause)),
];

export const certificateFaults = {
  NoSigner: {
    steps: waitsFor({ podCertificate }, 'the signer example.com/pods has not answered'),
    after: [startsSigner],
  },
  PodCertificateRefused: {
    steps: [
      startsSigner,
      ...waitsFor(
        { podCertificate: { ...podCertificate, userAnnotations: { 'example.com/role': 'a' } } },
        'has denied',
      ),
    ],
    edit: 's,example.com/role,example.com/instance,',
  },
  MissingTrustBundle: {
    steps: waitsFor(
      { clusterTrustBundle: { name: 'example.com:pods:ca', path: 'ca' } },
      'example.com:pods:ca does not exist',
    ),
    after: [startsSigner],
  },
  'MissingTrustBundle of a signer': {
    steps: waitsFor(
      { clusterTrustBundle: { signerName, labelSelector: {}, path: 'ca' } },
      'signer example.com/pods matches',
    ),
    after: [startsSigner],
  },
  'MissingTrustBundle without a selector': {
    steps: [startsSigner, ...waitsFor({ clusterTrustBundle: { signerName, path: 'ca' } }, 'has no labelSelector')],
    edit: String.raw`s/^\( *\)path: ca$/&\n\1labelSelector: {}/`,
  },
} satisfies FaultTable<Case>;
