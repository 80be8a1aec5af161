import { randomBytes } from 'node:crypto';
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { eventually } from '../../harness/wait.ts';
import { claim, mounts, page, pod, policy, service, shell, startLearner, workload } from './learner.ts';

const never = { restartPolicy: 'Never' };
const html = '/usr/share/nginx/html';

test('Kubernetes Basics: deploy, explore, expose, scale, update and roll back', async () => {
  await using user = await startLearner({ lifelike: true });
  const { kubectl, sees } = user;
  const image = 'gcr.io/google-samples/kubernetes-bootcamp';
  await kubectl(`create deployment camp --image=${image}:v1`);
  await kubectl('rollout status deployment/camp');
  const name = await kubectl('get pods -o jsonpath={.items[0].metadata.name}');
  await using proxy = await user.listen('proxy --port=0');
  expect(await page(`${proxy.url}/api/v1/namespaces/default/pods/${name}:8080/proxy/`)).toContain(`${name} | v=1`);
  expect(await kubectl(`logs ${name}`)).toContain('Total Requests: 1');
  expect(await kubectl(`exec ${name} -- env`)).toMatch(/^KUBERNETES_SERVICE_PORT=443$/m);
  await using terminal = user.terminal(`exec -ti ${name} -- bash`);
  await terminal.prompt();
  terminal.type('cat server.js && curl http://localhost:8080');
  await terminal.shows(/simulates this server.*v=1/s);
  terminal.type('exit');
  expect(await terminal.exited).toBe(0);

  await kubectl('expose deployment/camp --type=NodePort --port 8080');
  const url = `http://127.0.0.1:${await kubectl('get service/camp -o jsonpath={.spec.ports[0].nodePort}')}`;
  await kubectl('scale deployment/camp --replicas=4');
  const answers = new Set<string>();
  await eventually(async () => expect(answers.add(await page(url)).size).toBe(4));

  await kubectl('set image deployment/camp kubernetes-bootcamp=docker.io/jocatalin/kubernetes-bootcamp:v2');
  await kubectl('rollout status deployment/camp');
  await user.wait();
  expect(await page(url)).toContain('v=2');
  await kubectl(`set image deployment/camp kubernetes-bootcamp=${image}:v10`);
  await sees('get pods', 'ImagePullBackOff');
  await sees('describe pods --show-events', 'kubernetes-bootcamp:v10 not found');
  expect(await page(url)).toContain('v=2');
  await kubectl('rollout undo deployment/camp');
  await kubectl('rollout status deployment/camp');

  await kubectl('delete service -l app=camp');
  await eventually(() => expect(page(url)).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } }));
  expect(await kubectl('exec deployment/camp -- curl -s localhost:8080')).toContain('v=2');
});

test('Guestbook: three tiers start, and port-forward shows the page', async () => {
  await using user = await startLearner({ lifelike: true });
  const samples = 'us-docker.pkg.dev/google-samples/containers/gke';
  for (const [name, image, port, replicas] of [
    ['redis-leader', `registry.k8s.io/redis@sha256:${'c'.repeat(64)}`, 6379, 1],
    ['redis-follower', `${samples}/gb-redis-follower:v2`, 6379, 2],
    ['frontend', `${samples}/gb-frontend:v5`, 80, 3],
  ] as const) {
    await user.apply(workload('Deployment', pod(name, { image }), { replicas }), service(name, { ports: [{ port }] }));
    await user.kubectl(`rollout status deployment/${name}`);
  }
  await using logs = user.start('logs -f deployment/redis-leader');
  await logs.shows('Ready to accept connections');
  await using forward = await user.listen('port-forward svc/frontend :80');
  expect(await page(forward.url)).toContain('<h2>Guestbook</h2>');
  expect(await page(`${forward.url}/guestbook.php?cmd=get`)).toContain('does not simulate the page /guestbook.php');
  await user.kubectl('scale deployment frontend --replicas=5');
  await user.sees('get deployment frontend', '5/5');
});

test('StatefulSet Basics: names, addresses and files stay with their ordinals', async () => {
  await using user = await startLearner({ lifelike: true });
  const { kubectl, sees } = user;
  const web = pod('web', { image: 'registry.k8s.io/nginx-slim:0.21', ...mounts({ www: html }) });
  const set = workload('StatefulSet', web, { serviceName: 'nginx', replicas: 2, volumeClaimTemplates: [claim('www')] });
  await user.apply(service('nginx', { clusterIP: 'None', selector: { app: 'web' } }), set);
  await sees('get statefulset web', '2/2');
  expect(await kubectl('exec web-0 -- curl -s localhost')).toContain('403 Forbidden');
  for (const name of ['web-0', 'web-1']) await user.exec(name, `echo "$(hostname)" > ${html}/index.html`);
  const expectOwnPages = async (): Promise<void> => {
    for (const name of ['web-0', 'web-1'])
      await sees(`exec ${name} -- curl http://localhost/`, new RegExp(`^${name}\n$`));
  };
  await expectOwnPages();

  await kubectl('delete pod -l app=web');
  await expectOwnPages();
  await using terminal = user.terminal('run -i --tty --image busybox:1.28 dns-test --restart=Never --rm');
  await terminal.prompt();
  terminal.type('nslookup web-1.nginx');
  await terminal.shows(`Address: ${await kubectl('get pod web-1 -o jsonpath={.status.podIP}')}`);
  terminal.type('exit');
  await terminal.shows('deleted');

  await kubectl('scale sts web --replicas=3');
  await kubectl(`patch sts web -p '{"spec":{"updateStrategy":{"rollingUpdate":{"partition":2}}}}'`);
  await kubectl('set image sts/web app=registry.k8s.io/nginx-slim:0.24');
  await sees('get pods -o jsonpath={..spec.containers[0].image}', /0\.21 .*0\.21 .*0\.24$/);
  await kubectl('delete sts web --cascade=orphan');
  await kubectl('delete pod web-0');
  await user.apply(set);
  await expectOwnPages();

  await kubectl('delete sts/web pvc/www-web-0');
  await user.apply(set);
  await sees('exec web-0 -- curl -s localhost', '403 Forbidden');
});

test('Jobs: a Job, an indexed Job, a failing Job and a CronJob', async () => {
  await using user = await startLearner({ lifelike: true });
  const { kubectl, sees } = user;
  const input = mounts({ input: '/input' });
  const choose = 'words=(red green blue); echo ${words[$JOB_COMPLETION_INDEX]} > /input/word';
  const initContainers = [
    { name: 'choose', image: 'docker.io/library/bash', command: ['bash', '-c', choose], ...input },
  ];
  const indexed = pod(
    'indexed',
    { image: 'busybox', command: ['rev', '/input/word'], ...input },
    { ...never, initContainers, volumes: [{ name: 'input', emptyDir: {} }] },
  );
  await user.apply(
    workload('Job', indexed, { completions: 3, parallelism: 2, completionMode: 'Indexed' }),
    workload('Job', pod('fails', shell('echo working && sleep 5 && exit 42'), never), { backoffLimit: 1 }),
  );
  await sees('get job indexed', 'Complete');
  // kubectl prints the logs of several pods in any order.
  const reversed = await kubectl('logs -l app=indexed -c app');
  expect(reversed.trim().split('\n').sort()).toEqual(['der', 'eulb', 'neerg']);
  await sees('get job fails', 'Failed', '10s');
  expect(await kubectl('get pods -l app=fails -o jsonpath={..exitCode}')).toBe('42 42');

  await kubectl(`create job pi --image=perl:5.34.0 -- perl -Mbignum=bpi -wle 'print bpi(2000)'`);
  await sees('get job pi', 'Complete');
  expect(await kubectl('logs job/pi')).toContain('does not simulate the command perl');

  await kubectl(`create cronjob hello --image=busybox:1.28 --schedule='0 * * * *' -- /bin/sh -c 'date; echo hello'`);
  await user.wait('1h');
  const [job] = /hello-\d+/.exec(await kubectl('get jobs'))!;
  await sees(`logs job/${job}`, /^\w+ \w+ +\d+ \d\d:00:\d\d UTC \d+\nhello\n$/);
});

test('ConfigMaps: files follow a change, and variables need new pods', async () => {
  await using user = await startLearner({ lifelike: true });
  const { kubectl, sees } = user;
  await kubectl('create configmap paint --from-literal=colour=red');
  const env = [{ name: 'COLOUR', valueFrom: { configMapKeyRef: { name: 'paint', key: 'colour' } } }];
  const volumes = [
    { name: 'config', configMap: { name: 'paint' } },
    { name: 'site', emptyDir: {} },
  ];
  const report =
    'while true; do echo "file $(cat /etc/config/colour), variable $COLOUR" | tee /site/index.html; sleep 10; done';
  const sidecar = shell(report, {
    name: 'writer',
    image: 'alpine:3',
    restartPolicy: 'Always',
    env,
    ...mounts({ config: '/etc/config', site: '/site' }),
  });
  await user.apply(
    pod(
      'once',
      shell('echo $(COLOUR) $colour; ls /etc/config/', {
        env,
        envFrom: [{ configMapRef: { name: 'paint' } }],
        ...mounts({ config: '/etc/config' }),
      }),
      { ...never, volumes },
    ),
    workload(
      'Deployment',
      pod('site', { image: 'nginx', ...mounts({ site: html }) }, { initContainers: [sidecar], volumes }),
    ),
    service('site'),
  );
  await sees('logs once', 'red red\ncolour\n');
  await sees('logs deployment/site -c writer', 'file red, variable red');
  await using logs = user.start('logs deployment/site -c writer --follow');
  await using forward = await user.listen('port-forward service/site :80');
  await kubectl(`patch configmap paint -p '{"data":{"colour":"blue"}}'`);
  await user.wait('15s');
  await logs.shows('file blue, variable red');
  expect(await page(forward.url)).toBe('file blue, variable red\n');
  await kubectl('rollout restart deployment site');
  await sees('logs deployment/site -c writer', 'file blue, variable blue', '40s');
  expect(await logs.exited).toBe(0);
});

test('liveness probes: a command and a request restart their containers, and an open port does not', async () => {
  await using user = await startLearner({ lifelike: true });
  const every = { initialDelaySeconds: 5, periodSeconds: 5 };
  const tcp = { tcpSocket: { port: 8080 }, ...every };
  const script = 'touch /tmp/well; sleep 300; rm -f /tmp/well; sleep 600';
  await user.apply(
    pod('file', {
      image: 'registry.k8s.io/busybox:1.27.2',
      args: ['/bin/sh', '-c', script],
      livenessProbe: { exec: { command: ['cat', '/tmp/well'] }, ...every },
    }),
    pod('http', {
      image: 'registry.k8s.io/e2e-test-images/agnhost:2.40',
      args: ['liveness'],
      livenessProbe: { httpGet: { path: '/healthz', port: 8080 }, ...every },
    }),
    pod('tcp', { image: 'registry.k8s.io/goproxy:0.1', readinessProbe: tcp, livenessProbe: tcp }),
  );
  await user.sees('describe pod http', /Restart Count: +[1-9].*HTTP probe failed with statuscode: 500/s, '30s');
  expect(await user.kubectl('describe pod file')).not.toContain('Unhealthy');
  await user.sees(
    'describe pod file',
    /Exit Code: +137.*Restart Count: +1.*Liveness probe failed: cat: can't open '\/tmp\/well'/s,
    '1m',
  );
  expect(await user.kubectl('get pod tcp')).toMatch(/1\/1 +Running +0 /);
});

test('the autoscaler adds pods under load, and removes them afterwards', async () => {
  await using user = await startLearner({ lifelike: true });
  const resources = { requests: { cpu: '200m' }, limits: { cpu: '500m' } };
  await user.apply(
    workload('Deployment', pod('php', { image: 'registry.k8s.io/hpa-example', resources })),
    service('php'),
  );
  await user.kubectl('autoscale deployment php --cpu=50% --min=1 --max=10');
  await user.sees('get hpa', / 0%\/50% +1 +10 +1 /, '15s');
  await using load = user.terminal(
    `run -i --tty load --rm --image=busybox:1.28 --restart=Never -- /bin/sh -c 'while sleep 0.01; do wget -q -O- http://php; done'`,
  );
  await load.shows('OK!OK!');
  await user.sees('get deployment php', / [4-8]\/[4-8] /, '15s');
  expect(await user.kubectl('top pods -l app=php')).toMatch(/ \d{2,3}m /);
  load.type('\x03');
  await load.shows('deleted');
  await user.sees('get hpa', / 0%\/50% +1 +10 +1 /, '2m');
});

test('Debug Services: pods, names, the cluster IP, ports and selectors', async () => {
  await using user = await startLearner({ lifelike: true });
  const { kubectl } = user;
  const inPod = async (script: string): Promise<string> =>
    (await user.wait(), await user.exec('client', `exec 2>&1; ${script}`)).stdout;
  await kubectl('create deployment names --image=registry.k8s.io/serve_hostname --replicas=3');
  await kubectl('run client --image=gcr.io/google-containers/busybox -- sleep 1d');
  await user.sees('get deployment names', '3/3');
  const field = (path: string) => kubectl(`get pods -l app=names -o jsonpath={.items[*].${path}}`);
  const names = `${(await field('metadata.name')).replaceAll(' ', '\n')}\n`;
  expect(await inPod(`for ip in ${await field('status.podIP')}; do wget -qO- $ip:9376; done`)).toBe(names);
  expect(await inPod('wget -O- names')).toBe("wget: bad address 'names'\n");

  await kubectl('expose deployment names --port=80 --target-port=9376');
  const ip = await kubectl('get service names -o jsonpath={.spec.clusterIP}');
  for (const name of ['names', 'names.default', 'names.default.svc.cluster.local'])
    expect(await inPod(`nslookup ${name}`)).toContain(`names.default.svc.cluster.local\nAddress: ${ip}`);
  expect(await inPod('cat /etc/resolv.conf')).toMatch(/^search default\.svc\.cluster\.local .*ndots:5\n$/s);
  expect(await inPod('nslookup kubernetes.default')).toContain('Address: 10.96.0.1\n');
  expect(await inPod(`for i in $(seq 1 100); do wget -qO- ${ip}:80; done | sort -u`)).toBe(names);

  await kubectl('set selector service names app=other');
  expect(await inPod('wget -qO- names')).toContain('Connection refused');
  await kubectl(
    `patch service names -p '{"spec":{"selector":{"app":"names"},"ports":[{"port":80,"targetPort":9377}]}}'`,
  );
  expect(await inPod('wget -qO- names')).toContain('Connection refused');
});

test('Declare Network Policy: only pods with the label reach the server', async () => {
  await using user = await startLearner({ lifelike: true });
  await user.kubectl('create deployment nginx --image=nginx');
  await user.kubectl('expose deployment nginx --port=80');
  const request = async (flags: string, answer: string): Promise<void> => {
    await user.wait();
    await using terminal = user.terminal(`run busybox --rm -ti ${flags} --image=busybox -- /bin/sh`);
    await terminal.prompt();
    terminal.type('wget --spider --timeout=1 nginx');
    await terminal.shows(answer);
    terminal.type('exit');
    await terminal.shows('deleted');
    await user.sees('get pods -o name', /^pod\/nginx\S+\n$/, '31s');
  };
  await request('', 'remote file exists');
  await user.apply(policy('nginx', { ingress: [{ from: [{ podSelector: { matchLabels: { access: 'true' } } }] }] }));
  await request('', 'wget: download timed out');
  await request('--labels=access=true', 'remote file exists');
});

test('kubectl cp copies a folder into a pod and back', async () => {
  await using user = await startLearner({ lifelike: true });
  await using folder = await mkdtempDisposable(`${tmpdir()}/cp-`);
  const name = 'å'.repeat(80);
  const content = randomBytes(200_000);
  await writeFile(`${folder.path}/${name}`, content);
  await user.kubectl('run box --image=busybox -- sleep 999');
  await user.sees('get pod box', 'Running');
  await user.kubectl(`cp ${folder.path} box:/tmp/site`);
  await user.kubectl(`cp box:/tmp/site ${folder.path}/back`);
  expect(content.equals(await readFile(`${folder.path}/back/${name}`))).toBe(true);
  const { stdout } = await user.exec('box', 'du -s /tmp/site; mount; shuf -i 1-9 -n 1');
  expect(stdout).toMatch(/^200\t.*serviceaccount type simulated \(ro\).*\n\d\n$/s);
});

test('without the option lifelike, a script stops at the extras of the shell, and its pod keeps running', async () => {
  await using user = await startLearner();
  const scripts = ['tar xf /app.tar', 'alias a=b', 'time false', 'cat <(false)', 'xargs -L1 false'];
  for (const [index, script] of scripts.entries()) {
    await user.kubectl(`run p${index} --image=busybox -- sh -c '${script}'`);
    await user.sees(`logs p${index}`, 'counts as healthy');
  }
});

test('the events of a new pod have the order of its steps', async () => {
  await using user = await startLearner();
  for (const name of ['first', 'second', 'third']) {
    await user.kubectl(`run ${name} --image=nginx`);
    await user.sees(`describe pod ${name}`, / Scheduled .*\n.* Pulling .*\n.* Pulled .*\n.* Created .*\n.* Started /);
  }
});
