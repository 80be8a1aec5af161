import { Health } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { expect, test } from 'vitest';
import { freePort } from '@wherry/harness/free-port';
import type { DnsFlags } from '../flags.ts';
import { serveHealthEndpoints } from './health-endpoints.ts';

test.each([
  { isListening: false, isReady: false, codes: [503, 500, 500] },
  { isListening: true, isReady: false, codes: [200, 200, 500] },
  { isListening: true, isReady: true, codes: [200, 200, 200] },
])('/health, /livez and /readyz return $codes', async ({ isListening, isReady, codes }) => {
  const address = `127.0.0.1:${await freePort()}`;
  await using _ = await serveHealthEndpoints({
    flags: { healthBindAddress: address, readyBindAddress: '', metricsBindAddress: '' } as DnsFlags,
    context: { health: new Health(), metrics: new Registry() },
    isListening: () => isListening,
    isReady: () => isReady,
  });
  const responses = await Promise.all(['health', 'livez', 'readyz'].map((path) => fetch(`http://${address}/${path}`)));
  expect(responses.map(({ status }) => status)).toEqual(codes);
});
