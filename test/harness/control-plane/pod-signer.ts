import { clusterTrustBundles } from '@wherry/api';
import type { Clock, RestClient } from '@wherry/client';
import { runSigner } from '../../../examples/pod-signer/signer.ts';
import { eventually } from '../wait.ts';

/** Runs the manual's signer `example.com/pods` in this process. Resolves when its bundle exists. */
export async function startPodSigner(client: RestClient, clock?: Clock): Promise<AsyncDisposable> {
  const stop = new AbortController();
  const running = runSigner(client, stop.signal, clock);
  await Promise.race([running, eventually(() => client.resource(clusterTrustBundles).get('example.com:pods:ca'))]);
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await running;
    },
  };
}
