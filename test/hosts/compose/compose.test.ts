// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { Daemon } from '../../harness/daemon.ts';
import { ComposeHost } from '../../harness/hosts/compose-host.ts';
import { checkoutRoot, programPath } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const demoPort = 30080;
const nodeNames = ['node-1', 'node-2', 'node-3'];
/** Thirteen processes, three Docker engines, and two images in each, all start at the same time. */
const upTimeoutMs = 600_000;

let host: ComposeHost;

beforeAll(async () => {
  host = await ComposeHost.start('bare');
}, 1_200_000);

afterAll(async () => {
  await host?.[Symbol.asyncDispose]();
}, 120_000);

/** Calls a program that prints the names of pods, until `wanted` different pods have answered. Returns their names. */
async function answering(ask: () => Promise<string>, wanted: number): Promise<string[]> {
  const heard = new Set<string>();
  await eventually(`${wanted} pods answer`, async () => {
    heard.add(/pod (\S+)/.exec(await ask())?.[1] ?? '');
    heard.delete('');
    return heard.size >= wanted;
  });
  return [...heard];
}

/** Starts a registry with TLS on the network of the sandbox. Returns an image there, and the registry's certificate. */
async function startRegistry(): Promise<{ image: string; certificate: string }> {
  const address = (await ok('hostname', ['-i'])).trim();
  const pem = join(host.folder, 'registry.pem');
  const archive = join(host.folder, 'image.tar');
  const subject = ['-subj', '/CN=registry', '-addext', `subjectAltName=IP:${address}`];
  await ok('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', pem, '-out', pem, ...subject]);
  await ok('tar', ['-chf', archive, '-C', programPath(''), 'busybox']);
  const command = [process.execPath, `${checkoutRoot}test/harness/node/registry.ts`, archive, '5443'];
  const registry = new Daemon(`${archive}.log`, command, { REGISTRY_PEM: pem }).start();
  onTestFinished(() => registry.kill());
  await eventually('the registry answers', () => ok('curl', ['--cacert', pem, `https://${address}:5443/v2/`]));
  return { image: `${address}:5443/app:1`, certificate: await ok('openssl', ['x509', '-in', pem]) };
}

describe('docker-compose.yml', () => {
  test(
    'becomes healthy',
    async () => {
      const started = performance.now();
      await host.compose('up', '--detach', '--no-build');
      await host.healthy(upTimeoutMs);
      console.log(`compose up to healthy: ${((performance.now() - started) / 1000).toFixed(1)} s`);
      expect((await host.states()).get('credentials')).toBe('exited');
    },
    upTimeoutMs,
  );

  test('has three nodes and three apiservers, which a stock kubectl on the host can use', async () => {
    const nodes = await host.kubectl('get', 'nodes', '-o', 'jsonpath={.items[*].metadata.name}');
    expect(nodes.split(' ')).toEqual(nodeNames);
    await host.kubectl('wait', '--for=condition=Ready', 'node', '--all', '--timeout=30s');
    const endpoints = ['get', 'endpointslices', 'kubernetes', '-o', 'jsonpath={.endpoints[*].addresses[0]}'];
    await eventually('the Service kubernetes has three endpoints', async () => {
      return (await host.kubectl(...endpoints)).split(' ').length === 3;
    });
  });

  test('publishes the port of the demo, behind which all pods answer', async () => {
    expect(await answering(() => host.get(demoPort), 3)).toHaveLength(3);
  });

  test('lets pods on each node resolve the DNS names of the demo and of Docker', async () => {
    const demo = (await host.kubectl('get', 'pods', '-l', 'app=demo', '-o', 'name')).replaceAll('pod/', '');
    for (const node of nodeNames) {
      const pinned = `{"spec":{"nodeSelector":{"kubernetes.io/hostname":"${node}"}}}`;
      const image = ['--image=wherry/demo:1', '--image-pull-policy=Never', `--overrides=${pinned}`];
      await host.kubectl('run', `from-${node}`, ...image);
    }
    for (const node of nodeNames) {
      const pod = `from-${node}`;
      await host.kubectl('wait', '--for=condition=Ready', `pod/${pod}`, '--timeout=60s');
      const inPod = (script: string): Promise<string> => host.kubectl('exec', pod, '--', 'node', '-e', script);
      // Each request needs a new connection, because a connection stays with its pod.
      const one = `http.get('http://demo.default.svc.cluster.local', { agent: false }, (r) => r.pipe(process.stdout))`;
      const ask = `for (let i = 0; i < 20; i++) ${one}`;
      const heard = new Set([...(await inPod(ask)).matchAll(/pod (\S+)/g)].map(([, name]) => name));
      expect(heard).toEqual(new Set(demo.trim().split('\n')));
      const outer = await inPod("dns.promises.lookup('apiserver-1').then(({ address }) => console.log(address))");
      expect(outer).toMatch(/^\d+\.\d+\.\d+\.\d+\n$/);
    }
  });

  test(
    'accepts reads and writes while an apiserver is killed, which then joins the store again',
    async () => {
      await host.compose('kill', 'apiserver-2');
      expect(await host.get(demoPort)).toContain('Hello from Wherry');
      for (const word of ['one', 'two', 'three']) {
        await eventually(`${word} is written`, () =>
          host.kubectl('create', 'configmap', word, `--from-literal=word=${word}`),
        );
      }
      expect(await host.kubectl('get', 'configmap', 'two', '-o', 'jsonpath={.data.word}')).toBe('two');
      expect(await answering(() => host.get(demoPort), 3)).toHaveLength(3);
      await host.compose('up', '--detach', '--no-build');
      await host.healthy(upTimeoutMs);
    },
    upTimeoutMs,
  );

  test(
    'restarts the pods of a node after its container was created again',
    async () => {
      await host.compose('restart', 'node-2');
      await host.healthy(upTimeoutMs);
      await host.kubectl('wait', '--for=condition=Ready', 'node', '--all', '--timeout=60s');
      await host.kubectl('wait', '--for=condition=Ready', 'pod', '-l', 'app=demo', '--timeout=60s');
      expect(await answering(() => host.get(demoPort), 3)).toHaveLength(3);
    },
    upTimeoutMs,
  );

  test.each(nodeNames)('gives %s the public authorities and the kernel modules of the host', async (node) => {
    await host.compose('exec', '-T', node, 'openssl', 'verify', '/usr/share/ca-certificates/mozilla/ISRG_Root_X1.crt');
    expect(await host.compose('exec', '-T', node, 'findmnt', '-no', 'OPTIONS', '/lib/modules')).toMatch(/^ro,/);
  });

  test(
    "pulls an image over TLS, but only if the node's authorities include that of the registry",
    async () => {
      const { image, certificate } = await startRegistry();
      const pod = ['pulled', `--image=${image}`, '--overrides={"spec":{"nodeName":"node-3"}}'];
      await host.kubectl('run', ...pod, '--command', '--', '/busybox', 'sleep', '3600');
      await eventually(async () => expect(await host.kubectl('get', 'events')).toContain('unknown authority'));
      const trust = 'echo "$0" > /usr/local/share/ca-certificates/test.crt && update-ca-certificates';
      await host.compose('exec', '-T', 'node-3', 'sh', '-c', trust, certificate);
      await host.compose('restart', 'node-3');
      await host.healthy(upTimeoutMs);
      await host.kubectl('wait', '--for=condition=Ready', 'pod/pulled', '--timeout=110s');
    },
    upTimeoutMs,
  );

  test('does not start an apiserver whose volume is empty', async () => {
    await host.compose('stop', 'apiserver-1');
    await host.compose(
      'run',
      '--rm',
      '--no-deps',
      'apiserver-1',
      '-e',
      "fs.rmSync('/var/lib/wherry/apiserver', { recursive: true })",
    );
    await host.compose('up', '--detach', '--no-build');
    await eventually('the apiserver refuses', async () =>
      (await host.compose('logs', 'apiserver-1')).includes('has had a store'),
    );
    await eventually('the others answer', () => host.kubectl('get', 'configmap', 'two'));
  });

  test('leaves no container, volume, network, interface or mount after `down`', async () => {
    await host.compose('down', '--volumes');
    expect(await host.left()).toEqual([]);
  });
});
