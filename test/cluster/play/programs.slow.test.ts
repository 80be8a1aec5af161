import { existsSync, mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { behaviourAnnotation, startCluster } from '@wherry/standalone';
import { expect, test as anyTest, vi } from 'vitest';
import { checkoutRoot, kubectl as kubectlPath } from '../../harness/programs.ts';
import { claim, mounts, page, pod, policy, service, shell, startLearner } from './learner.ts';

vi.setConfig({ testTimeout: 180_000 });
const test = anyTest.skipIf(!existsSync(kubectlPath));
const never = { restartPolicy: 'Never' };
const idle = shell('sleep inf');
const proxyOf = (name: string): string => `/api/v1/namespaces/default/${name}/proxy/`;

test('commands have the results that they have on a real node, also in an unknown image', async () => {
  await using user = await startLearner();
  const run = (name: string, command: string[], more = {}) =>
    pod(name, { image: 'example/tools:1', command, env: [{ name: 'COLOUR', value: 'grün' }] }, { ...never, ...more });
  await user.apply(
    run('vars', ['echo', '$(COLOUR)']),
    run('dated', ['sh', '-c', 'a=$(date +%s); sleep 1h; echo $(( ($(date +%s) - a) / 1000 ))']),
    run('idle', ['tail', '-f', '/dev/null']),
    run('lookup', ['nslookup', 'absent.default.svc.cluster.local']),
    run('legacy', ['sleep', '9999'], { nodeSelector: { 'beta.kubernetes.io/os': 'linux' } }),
    pod('typo', { image: 'busybox', command: ['slep'] }, never),
  );
  await user.wait('61m');
  expect(await user.kubectl('get pods')).toMatch(
    /dated.*Completed.*\nidle.*Running.*\nlegacy.*Running.*\nlookup.*Error.*\ntypo.*StartError/,
  );
  expect(await user.kubectl('logs vars')).toBe('grün\n');
  expect(await user.kubectl('logs dated')).toBe('3\n');
  expect(await user.kubectl('exec -i idle -- wc -c', 'x'.repeat(300_000))).toBe('300000\n');
});

test('a script that ends at once is never reported as running', async () => {
  await using user = await startLearner();
  expect(await user.attempt('run once -i --restart=Never --image=busybox -- echo once')).toEqual({
    code: 0,
    stdout: 'once\n',
    stderr: '',
  });
});

test('the size limit of a volume is reported as not simulated', async () => {
  await using user = await startLearner();
  const limited = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'limited', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: 'wherry.io/local-path',
    volumeBindingMode: 'WaitForFirstConsumer',
    parameters: { enforceSize: 'true' },
  };
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  await user.apply(limited);
  await user.apply(claim('data'), pod('writer', { ...idle, ...mounts({ data: '/data' }) }, { volumes }));
  await user.sees('events --for=pod/writer', /NotSimulated.*size limit of the claim default\/data/);
});

test('everything that is not simulated is named in the log and in an event', async () => {
  await using user = await startLearner();
  const volumes = [{ name: 'conf', emptyDir: {} }];
  await user.apply(
    pod('image', { image: 'postgres:17', readinessProbe: { exec: { command: ['pg_isready'] } } }),
    pod('command', shell('echo before; python app.py 2>/dev/null || echo wrong', { image: 'python' })),
    pod('script', { image: 'example/app', command: ['sh', '/entrypoint.sh'] }),
    pod('config', { image: 'nginx', ...mounts({ conf: '/etc/nginx/conf.d' }) }, { volumes }),
  );
  await user.sees('get pods', /(1\/1 +Running +0.*){4}/s);
  for (const [name, what] of Object.entries({
    image: 'the image postgres:17',
    command: 'the command python',
    script: 'the script /entrypoint.sh',
    config: 'nginx with the configuration in /etc/nginx/conf.d',
  })) {
    expect(await user.kubectl(`logs ${name}`)).toMatch(
      new RegExp(`^(before\n)?Wherry does not simulate ${what}\\..*"wherry up".\n$`),
    );
    await user.sees(`events --for=pod/${name}`, new RegExp(`NotSimulated.*${what}.*wherry up`));
  }
  expect(await user.exec('image', 'psql')).toMatchObject({
    code: 127,
    stderr: expect.stringContaining('simulate the command psql'),
  });
  expect((await user.exec('config', 'cat /etc/os-release')).stderr).toContain('simulate most files of the image nginx');
  await using forward = await user.listen('port-forward image :5432');
  expect(await page(forward.url)).toContain('does not simulate the program at this port');
});

test('each field of an annotation has priority over the program', async () => {
  await using user = await startLearner();
  const annotated = (name: string, container: object, behaviour: object) =>
    pod(name, container, never, { annotations: { [behaviourAnnotation]: JSON.stringify(behaviour) } });
  await user.apply(
    annotated('exits', shell('echo script; exit 1'), { exit: { code: 7, afterMs: 600_000 }, log: ['annotation'] }),
    annotated(
      'listens',
      { image: 'nginx', readinessProbe: { tcpSocket: { port: 81 } } },
      { listen: [81], cpu: '250m' },
    ),
    annotated('pulls', { image: 'nginx:absent' }, { pull: { afterMs: 1 }, ready: false }),
  );
  await user.sees('get pods', /exits +1\/1 +Running.*\nlistens +1\/1.*\npulls +0\/1 +Running/);
  expect(await user.kubectl('logs exits')).toBe('annotation\n');
  expect(await user.kubectl('top pod listens')).toContain('250m');
  expect((await user.attempt(`get --raw ${proxyOf('pods/listens:80')}`)).stderr).toContain('connection refused');
  await user.sees('get pod exits -o jsonpath={..exitCode}', '7', '10m');
});

test('the probes of a server notice a wrong port or path, a removed page and a killed process', async () => {
  await using user = await startLearner();
  const web = (name: string, httpGet: object) =>
    pod(name, { image: 'nginx', readinessProbe: { httpGet, timeoutSeconds: 60 } });
  await user.apply(web('path', { port: 80, path: '/absent' }), web('port', { port: 81 }), web('right', { port: 80 }));
  await user.sees('get pods', /path +0\/1.*\nport +0\/1.*\nright +1\/1/);
  await user.sees('events --for=pod/path', 'statuscode: 404');
  await user.sees('events --for=pod/port', ':81: connect: connection refused');
  await user.exec('right', 'rm /usr/share/nginx/html/index.html');
  await user.sees('get pod right', '0/1', '30s');
  await user.exec('right', 'kill 1');
  await user.sees('get pod right', /1\/1 +Running +1 /);
});

test('probes without a result, the status code of a hook and unused volumes do not disturb a pod', async () => {
  await using user = await startLearner();
  const livenessProbe = { httpGet: { port: 'www' } };
  const volumes = [
    { name: 'secret', secret: { secretName: 'absent' } },
    { name: 'claim', persistentVolumeClaim: { claimName: 'absent' } },
  ];
  const lifecycle = { preStop: { httpGet: { port: 80, path: '/absent' } } };
  await user.apply(
    pod('port', { image: 'nginx', livenessProbe }),
    pod('placeholder', { image: 'example/app', livenessProbe }),
    pod('program', { ...idle, livenessProbe: { exec: { command: ['chek'] } } }),
    pod('unused', { image: 'nginx', lifecycle }, { volumes, nodeName: 'node-0' }),
  );
  await user.wait('90s');
  expect(await user.kubectl('get pods')).toMatch(/(1\/1 +Running +0.*){4}/s);
  await user.kubectl('delete pod unused');
  await user.sees('events', /(Liveness probe errored and resulted in unknown state.*){3}/s);
  expect(await user.kubectl('events')).not.toContain('FailedPreStopHook');
});

test('hooks run around the program, which receives the stop signal', async () => {
  await using user = await startLearner();
  const hook = (script: string) => ({ exec: { command: ['sh', '-c', script] } });
  const lifecycle = { postStart: hook('echo started > /notes'), preStop: hook('sleep 5; echo stopping >> /notes') };
  const script = 'trap "cat /notes > /dev/termination-log; exit 3" TERM; sleep 1d & wait';
  await user.apply(
    pod('hooks', shell(script, { lifecycle }), {}, { finalizers: ['example.com/keep'] }),
    pod('fails', { ...idle, lifecycle: { postStart: hook('exit 1') } }),
  );
  await user.sees('events --for=pod/fails', /FailedPostStartHook/);
  await user.kubectl('delete pod hooks --wait=false');
  await user.sees(
    `get pod hooks -o 'jsonpath={..terminated.exitCode} {..terminated.message}'`,
    '3 started\nstopping\n',
  );
});

test('requests follow readiness, affinity, egress rules and stopped nodes, in both families', async () => {
  await using user = await startLearner({ apiserver: { serviceClusterIpRange: '10.96.0.0/16,fd00::/112' } });
  const readinessProbe = { exec: { command: ['test', '!', '-e', '/busy'] }, failureThreshold: 1, timeoutSeconds: 60 };
  const web = (name: string) =>
    pod(
      name,
      shell('hostname > /tmp/index.html; httpd -f -h /tmp', { readinessProbe }),
      { nodeName: 'node-1' },
      { labels: { app: 'web' } },
    );
  const selector = { app: 'web' };
  await user.apply(
    web('a'),
    web('b'),
    pod('client', idle, { nodeName: 'node-0' }),
    service('web'),
    service('six', { selector, ipFamilies: ['IPv6'] }),
    service('sticky', { selector, sessionAffinity: 'ClientIP' }),
  );
  const answers = async (name: string, count = 50): Promise<string> => {
    await user.exec('client', `for i in $(seq ${count}); do sleep 5; wget -T 60 -qO- ${name}; done > /answers 2>&1 &`);
    await user.wait('5m');
    return (await user.exec('client', 'sort -u /answers')).stdout;
  };
  await user.wait('5s');
  expect(await answers('web')).toBe('a\nb\n');
  expect(await answers('six')).toBe('a\nb\n');
  expect(await answers('sticky')).toMatch(/^[ab]\n$/);
  await user.exec('a', 'touch /busy');
  await user.wait('15s');
  expect(await answers('web')).toBe('b\n');
  const toWeb = { to: [{ podSelector: { matchLabels: selector } }] };
  await user.apply(policy('client', { egress: [toWeb] }));
  expect(await answers('web', 1)).toContain('bad address');
  const dns = { namespaceSelector: {}, podSelector: { matchLabels: { 'k8s-app': 'kube-dns' } } };
  await user.apply(policy('client', { egress: [toWeb, { to: [dns], ports: [{ protocol: 'UDP', port: 53 }] }] }));
  expect(await answers('web', 1)).toBe('b\n');
  const ip = await user.kubectl('get pod b -o jsonpath={.status.podIP}');
  user.cluster.nodes.stop('node-1');
  expect(await answers(ip, 1)).toContain('timed out');
});

test('a data folder keeps the files of claims and emptyDirs, until they are deleted', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'wherry-programs-'));
  const options = { store: { path: folder.path } };
  const saved = () => readdirSync(join(folder.path, 'volumes')).map((name) => join(folder.path, 'volumes', name));
  const volumes = [
    { name: 'kept', persistentVolumeClaim: { claimName: 'kept' } },
    { name: 'own', emptyDir: {} },
  ];
  {
    await using user = await startLearner(options);
    await user.apply(
      claim('kept'),
      pod(
        'writer',
        shell(
          'echo ä | tee -a /own/f >> /kept/f; cat /kept/f /own/f; sleep inf',
          mounts({ kept: '/kept', own: '/own' }),
        ),
        { volumes },
      ),
    );
    await user.sees('logs writer', /^(ä\n){2}$/);
  }
  const [file = ''] = saved();
  const text = readFileSync(file, 'utf8');
  for (const damaged of [text.slice(0, 20), text.replace('"version":1', '"version":2')]) {
    writeFileSync(file, damaged);
    await expect(startLearner(options)).rejects.toThrow(`cannot read the volume in ${file}`);
  }
  writeFileSync(file, text);
  {
    await using user = await startLearner(options);
    await user.sees('logs writer', /^(ä\n){4}$/);
    await user.kubectl('delete pod/writer pvc/kept --wait=false');
    await user.sees('get pv -o name', /^$/, '40s');
  }
  expect(saved()).toEqual([]);
});

anyTest('the demo and an image of the user answer in a cluster without sockets', async () => {
  const images = [{ names: ['example.com/shop'], ports: [3000], page: 'shop on ${HOSTNAME}' }];
  await using cluster = await startCluster({ programs: { images }, sockets: false });
  await cluster.apply([join(checkoutRoot, 'deploy/demo/demo.yaml'), pod('shop', { image: 'example.com/shop:2' })]);
  await cluster.clock.advance('5s');
  const read = async (name: string) => String((await cluster.client.raw({ method: 'GET', path: proxyOf(name) })).body);
  expect(await read('pods/shop:3000')).toBe('shop on shop');
  expect(await read('services/demo:http')).toMatch(/^Hello from Wherry, pod demo-/);
});
