import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { up } from '../../harness/hosts/one-host.ts';
import { runPage } from '../../harness/pages/run-page.ts';
import { readerHere } from '../../harness/pages/readers.ts';
import { checkoutRoot, kubectl, wherry } from '../../harness/programs.ts';
import { ok, run, start } from '../../harness/run.ts';
import { freePort } from '../../harness/free-port.ts';
import { eventually } from '../../harness/wait.ts';
import { protoFiles, protoFolder } from './proto-files.ts';

interface Span {
  readonly daemon: string;
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentId: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly attributes: Readonly<Record<string, unknown>>;
}

/** Debian's modules belong to Debian's Python, which may not be the first on the PATH. */
const python = '/usr/bin/python3';
const folder = mkdtempSync(join(tmpdir(), 'wherry-tracing-'));
const deployments = '/apis/apps/v1/namespaces/default/deployments';
let collector: ReturnType<typeof start>;

beforeAll(async () => {
  await ok('protoc', [`--proto_path=${protoFolder}`, `--python_out=${folder}`, ...protoFiles]);
  await up();
});
afterAll(() => rmSync(folder, { recursive: true }));

describe('with a collector', () => {
  beforeAll(async () => {
    const endpoint = `127.0.0.1:${await freePort()}`;
    collector = start(python, ['test/cluster/tracing/print-spans.py', endpoint], { PYTHONPATH: folder });
    await eventually('the collector listens', async () => collector.output().includes('listening'));
    const write = (name: string, group: string, kind: string, fields: object): string => {
      writeFileSync(
        join(folder, name),
        JSON.stringify({ apiVersion: `${group}.config.k8s.io/v1beta1`, kind, ...fields }),
      );
      return join(folder, name);
    };
    const file = write('tracing.json', 'apiserver', 'TracingConfiguration', { endpoint });
    const kubeletFile = write('kubelet.json', 'kubelet', 'KubeletConfiguration', { tracing: { endpoint } });
    const daemons = ['apiserver', 'controller-manager', 'scheduler', 'kube-proxy'];
    const settings = daemons.map((daemon) => `${daemon}.tracing-config-file=${file}`);
    await ok(wherry, ['settings', 'set', ...settings, `kubelet.config=${kubeletFile}`]);
    await waitForDaemons('before-tests');
    return () => void collector.child.kill('SIGKILL');
  });

  test('one trace leads from the request for a Deployment to its ready pod, and on to the rules of its Service', async () => {
    await ok(kubectl, ['create', 'service', 'clusterip', 'web', '--tcp=8080']);
    const beganMs = Date.now();
    const caller = await deploy('web');
    const request = (method: string, path: string): string[] => [`HTTP ${method}`, `apiserver: ${method} ${path}`];
    const pods = '/api/v1/namespaces/{:namespace}/pods';
    const toKubelet = [
      'apiserver: POST /apis/apps/v1/namespaces/{:namespace}/deployments',
      'controller-manager: reconcile deployment-controller',
      ...request('POST', '/apis/apps/v1/namespaces/{:namespace}/replicasets'),
      'controller-manager: reconcile replicaset-controller',
      ...request('POST', pods),
      'kube-scheduler: schedulePod',
      ...request('POST', `${pods}/{:name}/binding`),
      'kubelet: syncPod',
    ];
    await waitForLine(caller, [...toKubelet, 'kubelet: runtime.v1.RuntimeService/StartContainer']);
    const writes = await waitForLine(caller, [...toKubelet, ...request('PATCH', `${pods}/{:name}/status`)]);
    expect(writes[0]?.attributes).toMatchObject({ 'http.response.status_code': 200 });
    // The Deployment becomes available only after a probe has succeeded, long after the event of the binding.
    const [pod] = JSON.parse(await ok(kubectl, ['get', 'pods', '-lapp=web', '-ojsonpath={.items}'])) as ReadyPod[];
    const readyMs = Date.parse(pod?.status.conditions.find(({ type }) => type === 'Ready')?.lastTransitionTime ?? '');
    await eventually('the trace has the reactions to the ready pod', async () => {
      const late = spansOf(caller).filter(({ startMs }) => startMs >= readyMs);
      return ['reconcile deployment-controller', 'syncProxyRules'].every((name) =>
        late.some((span) => span.name === name),
      );
    });
    await eventually('every parent has arrived', async () => spansOf(caller).every((span) => lineOf(caller, span)));
    for (const { startMs, endMs } of spansOf(caller))
      expect([beganMs - 10, startMs, endMs, Date.now()]).toSatisfy((times: number[]) =>
        times.every((ms, i) => ms >= (times[i - 1] ?? 0)),
      );

    const objects = await ok(kubectl, ['get', 'all,endpointslices,events', '-oyaml', '--show-managed-fields']);
    expect(objects).not.toMatch(new RegExp(`${caller.traceId}|traceparent|traceContext`));
  });

  test('an invalid file is refused before a daemon restarts', async () => {
    const file = join(folder, 'invalid.yaml');
    writeFileSync(
      file,
      'apiVersion: apiserver.config.k8s.io/v1\nkind: TracingConfiguration\nsamplingRatePerMillion: -1',
    );
    const { code, stderr } = await run(wherry, ['settings', 'set', `scheduler.tracing-config-file=${file}`]);
    expect([code, stderr]).toEqual([1, expect.stringContaining('sampling rate must be positive')]);
  });

  test('a Deployment becomes ready while the collector hangs, and tracing continues afterwards', async () => {
    collector.child.kill('SIGSTOP');
    await deploy('during');
    await eventually('the apiserver has given up a batch', async () =>
      /^wherry_tracing_spans_total\{result="dropped"\} [1-9]/m.test(await ok(kubectl, ['get', '--raw=/metrics'])),
    );
    collector.child.kill('SIGCONT');
    const caller = await deploy('after');
    await eventually('spans arrive again', async () => spansOf(caller).some(({ daemon }) => daemon === 'kubelet'));
  });
});

test('the commands in docs/tracing.md have the documented results', async () => {
  const here = readerHere(join(folder, 'bin'));
  symlinkSync(python, join(folder, 'bin/python3'));
  const reader = { ...here, environment: { ...here.environment, PYTHONPATH: folder } };
  const page = join(checkoutRoot, 'docs/tracing.md');
  const turnsOn = ({ text }: { text: string }): boolean => text.includes('wherry settings set');
  await runPage(page, { reader: () => reader, includes: turnsOn });
  await waitForDaemons('before-page'); // test/manual runs the sections that need no collector.
  const elsewhere = ['Trace an object', 'Read the trace of the apiserver'];
  await runPage(page, {
    reader: () => reader,
    includes: (block) => !turnsOn(block) && !elsewhere.includes(block.section),
  });
});

type Caller = Pick<Span, 'traceId' | 'spanId'>;
type ReadyPod = { status: { conditions: { type: string; lastTransitionTime: string }[] } };

/** Creates a Deployment in a new trace, and waits until it is available. */
async function deploy(name: string): Promise<Caller> {
  const caller = { traceId: randomBytes(16).toString('hex'), spanId: randomBytes(8).toString('hex') };
  const readinessProbe = { tcpSocket: { port: 8080 }, initialDelaySeconds: 2, periodSeconds: 1 };
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name, image: 'wherry/demo:1', readinessProbe }] } };
  await using client = new RestClient(loadKubeconfig({ path: '/etc/wherry/admin.kubeconfig' }).config);
  await client.request({
    method: 'POST',
    path: deployments,
    headers: { traceparent: `00-${caller.traceId}-${caller.spanId}-01` },
    body: { metadata: { name }, spec: { selector: { matchLabels: labels }, template } },
  });
  await ok(kubectl, ['wait', '--for=condition=Available', `deployment/${name}`, '--timeout=100s']);
  return caller;
}

/** A daemon that has just restarted learns of objects from a list, which has no traces. */
async function waitForDaemons(name: string): Promise<void> {
  await ok(kubectl, ['create', 'deployment', name, '--image=wherry/demo:1']);
  await ok(kubectl, ['wait', '--for=condition=Available', `deployment/${name}`, '--timeout=100s']);
}

function spansOf({ traceId }: Caller): Span[] {
  const lines = collector.output().split('\n').slice(0, -1);
  return lines.filter((line) => line.includes(traceId)).map((line) => JSON.parse(line) as Span);
}

/** Returns the names from the caller's request down to a span, or undefined if a parent is missing. */
function lineOf(caller: Caller, span: Span): string[] | undefined {
  const name = span.name.startsWith('HTTP ') ? span.name : `${span.daemon}: ${span.name}`;
  if (span.parentId === caller.spanId) return [name];
  const parent = spansOf(caller).find(({ spanId }) => spanId === span.parentId);
  return (parent && lineOf(caller, parent))?.concat(name);
}

/** Waits for the spans that have exactly these ancestors. */
function waitForLine(caller: Caller, line: readonly string[]): Promise<Span[]> {
  return eventually('the trace has the expected parents', async () => {
    const spans = spansOf(caller);
    const lines = spans.map((span) => lineOf(caller, span)?.join(' > '));
    expect(lines).toContain(line.join(' > '));
    return spans.filter((_, index) => lines[index] === line.join(' > '));
  });
}
