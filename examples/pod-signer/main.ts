// A signer for the certificates of pods: docs/pod-certificates.md.
import { inClusterConfig, loadKubeconfig, RestClient } from '@wherry/client';
import { runSigner } from './signer.ts';

await using client = new RestClient(inClusterConfig() ?? loadKubeconfig().config);
const stop = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stop.abort());
await runSigner(client, stop.signal);
