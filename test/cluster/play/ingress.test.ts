import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { mainFileOf } from '../../harness/programs.ts';
import { ok, run, start } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { claim, commandsFor, mounts, pod, policy, service, shell } from './learner.ts';

const program = mainFileOf('wherry');
const timeout = 180_000;

async function play(...args: string[]) {
  const { child, output, exited } = start(process.execPath, [program, 'play', '--no-browser', ...args]);
  const [, kubeconfig = ''] = await eventually(() => /(?:KUBECONFIG=|"kubeconfig":")([^\s"]+)/.exec(output()) ?? false);
  const [, url = ''] = /Ingresses are served at (\S+)/.exec(output()) ?? [];
  const wherry = async (...words: string[]): Promise<string> => {
    const { stdout, stderr } = await run(process.execPath, [program, ...words], { env: { KUBECONFIG: kubeconfig } });
    return stdout + stderr;
  };
  const stop = async (): Promise<void> => {
    const closed = child.exitCode === null && child.signalCode === null && once(child, 'close');
    child.kill();
    await Promise.all([exited, closed]);
  };
  return {
    ...commandsFor(kubeconfig),
    url,
    wherry,
    curl: (host: string) => ok('curl', ['-si', '--noproxy', '*', '-H', `Host: ${host}`, url]),
    /** Runs the one command of Wherry that `why` prints as its repair. */
    async repair(cause: string): Promise<void> {
      const findings = await eventually(async () => {
        const text = await wherry('why');
        expect(text).toContain(cause);
        return text;
      });
      const [, command = ''] = /\b(?:wherry|kubectl) ((?:simulate|patch|-n) .*)/.exec(findings) ?? [];
      await ok('sh', ['-c', `"$0" "$1" ${command}`, process.execPath, program], { env: { KUBECONFIG: kubeconfig } });
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

test('curl reaches a pod through an Ingress, and why is right about it', { timeout }, async () => {
  await using user = await play('--nodes=1');
  await user.apply(pod('web', { image: 'nginx' }), service('web'));
  expect(await user.attempt("create ingress shop --rule='shop.example.com/*=web:80'")).toMatchObject({ stderr: '' });
  await eventually(async () => expect(await user.curl('shop.example.com')).toContain('Welcome to nginx'));
  expect(await user.curl('other')).toContain('404 Not Found');
  expect(await user.kubectl('get ingress')).toMatch(/shop +simulated +shop.example.com +127.0.0.1 +80/);

  const rewrite = 'nginx.ingress.kubernetes.io/rewrite-target';
  const { stderr } = await user.attempt(`create ingress a --class=nginx --rule=a/=web:80 --annotation=${rewrite}=/`);
  expect(stderr).toContain('Warning: Wherry does not simulate the controller of the class nginx.');
  expect(stderr).toContain(`Warning: Wherry does not simulate the annotation ${rewrite}.`);
  const namespaceSelector = { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } };
  await user.apply(policy('web', { ingress: [{ from: [{ namespaceSelector }] }] }));
  const report = await user.wherry('why');
  expect(report).toContain('No problem found');
  expect(report).toContain(`Ingress a (the annotation ${rewrite})`);
  expect(report + (await user.wherry('why', 'service/web'))).not.toContain('lets no existing pod');
  expect(await user.wherry('why', 'ingress/shop')).not.toMatch(/resolve|from DNS|addon/);

  await user.kubectl('create ingress b --class=alb --rule=b/=web:80');
  await user.repair('has none for the class alb');
  await eventually(async () => expect(await user.curl('b')).toContain('200 OK'));
});

test('a Gateway and its route get a warning, and why advises no controller', { timeout }, async () => {
  await using user = await play('--nodes=1');
  const group = 'gateway.networking.k8s.io';
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const annotations = { 'api-approved.kubernetes.io': 'unapproved, for a test' };
  for (const [kind, plural] of Object.entries({ Gateway: 'gateways', HTTPRoute: 'httproutes' })) {
    await user.apply({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}`, annotations },
      spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
    });
  }
  const listeners = [{ name: 'http', port: 80, protocol: 'HTTP' }];
  const specs = { Gateway: { gatewayClassName: 'nginx', listeners }, HTTPRoute: { parentRefs: [{ name: 'a' }] } };
  for (const [kind, spec] of Object.entries(specs)) {
    const manifest = JSON.stringify({ apiVersion: `${group}/v1`, kind, metadata: { name: 'a' }, spec });
    expect(await user.kubectl('apply -f - 2>&1', manifest)).toContain('does not simulate a controller for Gateway API');
  }
  expect(await user.wherry('why')).toContain('this simulated cluster has none for Gateway API');
});

test('why names the container that is not simulated if the files of a volume are missing', { timeout }, async () => {
  await using user = await play('--nodes=1');
  const writer = { name: 'writer', image: 'example.com/writer:1', ...mounts({ v: '/out' }) };
  const readinessProbe = { periodSeconds: 1, httpGet: { port: 80, path: '/today' } };
  const web = { name: 'web', image: 'nginx', readinessProbe, ...mounts({ v: '/usr/share/nginx/html' }) };
  const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'files' } }];
  await user.apply(
    pod('news', {}, { containers: [writer, web], volumes: [{ name: 'v', emptyDir: {} }] }),
    claim('files'),
    pod('export', writer, { volumes }),
    pod('import', shell('cat /in/rows.csv', mounts({ v: '/in' })), { volumes }),
  );
  await eventually(async () => {
    const report = (await user.wherry('why')).replaceAll('\n', ' ');
    expect(report).toMatch(/writer of Pod news shares the volume v \(emptyDir\), but its program is not simulated/);
    expect(report).toMatch(
      /writer of Pod export shares the volume v \(claim files\), but its program is not simulated/,
    );
    expect(report).not.toContain('does not serve the path');
  });
});

test('wherry simulate stops and starts parts, and a new start runs all of them', { timeout }, async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'wherry-'));
  const flags = ['--nodes=2', `--data-dir=${folder.path}`];
  await using user = await play(...flags);
  const parts = "get namespace kube-system -o jsonpath='{.metadata.annotations}'";
  expect(await user.wherry('simulate', 'stop', 'scheduler', 'node/node-1')).toBe(
    'scheduler stopped\nnode/node-1 stopped\n',
  );
  expect(await user.wherry('simulate', 'stop', 'scheduler')).toBe('scheduler stopped\n');
  expect(await user.wherry('simulate', 'stop', 'node-7')).toContain(
    'unknown part "node-7". The parts are: scheduler, controllers, node-0, node-1',
  );
  await user.apply(pod('web', { image: 'nginx' }));
  await user.kubectl('create ingress shop --rule=shop/=web:80');
  expect(await user.kubectl('get pod web')).toContain('Pending');
  expect(await user.wherry('simulate', 'start', 'node-1', 'scheduler')).toBe(
    'node/node-1 started\nscheduler started\n',
  );
  await user.kubectl('wait --for=condition=Ready pod/web');
  await user.wherry('simulate', 'stop', 'controllers');
  expect(await user.kubectl(parts)).toContain('"simulated.wherry.io/stopped":"controllers"');
  await user.stop();

  await using again = await play(...flags);
  expect(await again.kubectl(parts)).toContain('"simulated.wherry.io/stopped":""');
  await again.stop();

  await using forTests = await play(...flags, '--json', '--lifelike');
  expect(await forTests.wherry('simulate', 'stop', 'scheduler')).toContain('this cluster cannot stop its parts');
  expect(await forTests.kubectl('get ingressclasses,ingresses')).not.toMatch(/wherry.io\/ingress|127.0.0.1/);
});

test('a busy default port is replaced, and a busy --ingress-port is refused', { timeout }, async () => {
  await using first = await play('--nodes=1');
  await using second = await play('--nodes=1');
  expect(second.url).not.toBe(first.url);
  expect(await second.curl('any')).toContain('404 Not Found');
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await first.wherry('play', '--no-browser', `--ingress-port=${port}`)).toBe(
    `error: the port ${port} is in use. Choose another one with --ingress-port\n`,
  );
  expect(await first.wherry('play', '--json', '--ingress-port=0')).toContain('cannot be combined with --json');
});
