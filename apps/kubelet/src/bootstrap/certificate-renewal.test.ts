import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Registry } from '@wherry/daemon/metrics';
import { createCa, issue } from '@wherry/pki';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { CertificateFiles } from './certificate-files.ts';
import type { CertificateWithKey } from './certificate-with-key.ts';
import { keepCertificateRenewed } from './certificate-renewal.ts';
import { registerCertificateMetrics } from './certificate-metrics.ts';

const quiet = () => undefined;
const log = { debug: quiet, info: quiet, warn: quiet, error: quiet };
const held = (notBeforeMs: number, notAfterMs: number): CertificateWithKey => ({
  cert: '',
  key: '',
  commonName: '',
  notBeforeMs,
  notAfterMs,
  covers: () => true,
});

test('failed renewals are counted and repeated after delays that grow to five minutes', async () => {
  let nowMs = 0;
  const requested: number[] = [];
  let failures = 0;
  const stop = new AbortController();
  const renewal = {
    purpose: 'client',
    current: held(0, 1_000_000),
    log,
    now: () => nowMs,
    random: () => 0,
    maxSleepMs: 1,
    failed: () => void failures++,
    obtain: () => {
      requested.push(nowMs);
      if (requested.length <= 10) return Promise.reject(new Error('the cluster cannot be reached'));
      return Promise.resolve(held(nowMs, nowMs + 1_000_000_000));
    },
  };
  const running = keepCertificateRenewed(renewal, stop.signal);
  const pauses = [2, 4, 8, 16, 32, 64, 128, 256, 300, 300].map((seconds) => seconds * 1_000);
  let expected = 700_000;
  for (const [i, pauseMs] of pauses.entries()) {
    nowMs = expected - 1;
    await sleep(10);
    expect(requested).toHaveLength(i);
    nowMs = expected;
    await eventually(() => requested.length === i + 1 && failures === i + 1);
    expected += pauseMs;
  }
  nowMs = expected;
  await eventually(() => requested.length === 11);
  nowMs = expected + 699_000_000;
  await sleep(10);
  expect(requested).toHaveLength(11);
  expect(failures).toBe(10);
  stop.abort();
  await running;
});

test('a missing certificate is requested at once, and the end of the kubelet cancels the request', async () => {
  const stop = new AbortController();
  let requested = 0;
  const running = keepCertificateRenewed(
    {
      purpose: 'server',
      current: undefined,
      log,
      now: Date.now,
      random: () => 0.5,
      obtain: (_, signal) => {
        requested++;
        return new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(new Error('aborted'))));
      },
    },
    stop.signal,
  );
  await eventually(() => requested === 1);
  stop.abort();
  await running;
  expect(requested).toBe(1);
});

test('upstream’s metrics report how long certificates are still valid', async () => {
  const registry = new Registry();
  const pair = await issue(await createCa('x'), { commonName: 'y', usages: ['server'], days: 1 });
  let clientEnd: number | undefined;
  const failures = registerCertificateMetrics(registry, {
    now: Date.now,
    clientExpiresAtMs: () => clientEnd,
    serving: () => pair.cert,
  });
  const value = async (name: string): Promise<string | undefined> =>
    new RegExp(`^${name} (\\S+)$`, 'm').exec(await registry.metrics())?.[1];
  expect(await value('kubelet_certificate_manager_client_ttl_seconds')).toBe('+Inf');
  clientEnd = Date.now() + 60_000;
  expect(Number(await value('kubelet_certificate_manager_client_ttl_seconds'))).toBeCloseTo(60, -1);
  expect(Number(await value('kubelet_certificate_manager_server_ttl_seconds'))).toBeCloseTo(86_400, -3);
  failures.client();
  failures.server();
  failures.server();
  expect(await value('kubelet_certificate_manager_client_expiration_renew_errors')).toBe('1');
  expect(await value('kubelet_server_expiration_renew_errors')).toBe('2');
});

test('a certificate that a corrected clock makes invalid is requested again, but not without a delay', async () => {
  const dayMs = 86_400_000;
  let nowMs = 500 * dayMs;
  let [requests, failures] = [0, 0];
  const stop = new AbortController();
  const fromTheFuture = held(500 * dayMs, 865 * dayMs);
  const obtain = async () => {
    requests++;
    return fromTheFuture;
  };
  const renewal = { purpose: 'server', current: fromTheFuture, log, now: () => nowMs, random: () => 0, maxSleepMs: 1 };
  const running = keepCertificateRenewed({ ...renewal, obtain, failed: () => void failures++ }, stop.signal);
  nowMs = dayMs;
  await eventually(() => failures === 1);
  nowMs += 2_000;
  await eventually(() => failures === 2);
  expect(requests).toBe(2);
  stop.abort();
  await running;
});

test('a certificate from a signer with a wrong clock does not replace a valid one', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'wherry-certificates-'));
  const files = new CertificateFiles(folder.path, 'kubelet-client');
  const ca = await createCa('x');
  const signedAt = (now: Date) => issue(ca, { commonName: 'y', usages: ['client'], now });
  const { cert } = await files.store(await signedAt(new Date()), new Date());
  const early = await signedAt(new Date(Date.now() + 86_400_000));
  await expect(files.store(early, new Date())).rejects.toThrow('compare the clocks');
  expect((await files.current())?.cert).toBe(cert);
});
