import { loadBalancer } from '@wherry/api';
import { pause } from '@wherry/basics';
import { type ClientConfig, RestClient } from '@wherry/client';
import { Announcer, type AnnouncerOptions } from './announcer.ts';

interface ApiAnnouncerOptions extends Pick<AnnouncerOptions, 'node' | 'log'> {
  /** Has only the apiserver of this host, so the Lease is renewed only while that apiserver can write. */
  readonly config: ClientConfig;
  readonly address: string;
  /** Whether the rules that close the other ports of the address were written. */
  readonly hasRules: () => boolean;
}

const probeMs = 1_000;
const probeTimeoutMs = 3_000;
/** A move ends all connections, so a single failed probe does not cause one. */
const failureThreshold = 2;

/** Competes with the other control planes for the address of the API, while the apiserver of this host is ready. */
export async function announceApi(options: ApiAnnouncerOptions, signal: AbortSignal): Promise<void> {
  const { config, address, hasRules, node, log } = options;
  await using client = new RestClient(config);
  let failures = failureThreshold;
  const addresses = () => new Map([[address, failures < failureThreshold && hasRules()]]);
  const announcer = new Announcer({ client, namespace: loadBalancer.apiLeaseNamespace, node, addresses, log });
  const probe = async (): Promise<void> => {
    while (!signal.aborted) {
      try {
        await client.raw({ method: 'GET', path: '/readyz', timeoutMs: probeTimeoutMs, signal });
        failures = 0;
      } catch (error) {
        if (signal.aborted) return;
        const isStopping = (error as Error).message.includes(`[-]${loadBalancer.apiHandOverCheck} `);
        if (isStopping && failures < failureThreshold) {
          failures = failureThreshold;
          announcer.requestHandOver();
        } else {
          failures++;
          if (failures === failureThreshold) log.warn({ err: error, address }, 'apiserver of this host is not ready');
        }
      }
      announcer.notify();
      await pause(probeMs, signal);
    }
  };
  await Promise.all([announcer.run(signal), probe()]);
}
