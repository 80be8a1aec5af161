import { scripts } from '@wherry/shell/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { busyboxImage as image, loadBusyboxImage } from '../../harness/hosts/busybox.ts';
import { eventually } from '../../harness/wait.ts';
import { claim, commandsFor, mounts, pod, policy, service, shell, startLearner } from './learner.ts';

/** These scripts use the pod and the cluster. */
const inCluster = [
  'hostname; echo $HOME $PLAIN $FROM_MAP $FROM_SECRET $OWN_NAME $JOINED',
  'env | grep ^WEB_ | sort',
  'ls /config; cat /config/colour /secret/word /about/labels /single',
  'cat /var/run/secrets/kubernetes.io/serviceaccount/namespace; ls /var/run/secrets/kubernetes.io/serviceaccount',
  'echo new > /config/colour',
  'rm /secret/word',
  'cat /shared/from-init; echo kept > /kept/file; cat /kept/file',
  'grep -v ^search /etc/resolv.conf; cat /etc/hosts /etc/hostname',
  'test "$(hostname -i)" = "$OWN_IP"',
  'curl web',
  'wget -qO- web',
  'wget -qO- http://web.default.svc.cluster.local:80/index.html',
  'wget -qO- $WEB_SERVICE_HOST:$WEB_SERVICE_PORT',
  'wget -qO- $NODE_IP:30999',
  'wget -qO- one.pods:8080',
  'wget -qO- alias',
  'wget -qO- web/absent',
  'wget -qO- web:81',
  'wget -qO- empty',
  'wget -qO- wrong-port',
  'wget -qO- not-ready',
  'wget -qO- localhost',
  'wget -qO- absent.default.svc.cluster.local.',
  'wget --spider web',
  'wget web; cat index.html',
  'nc -w 1 closed 80',
  'printf "GET / HTTP/1.0\\r\\n\\r\\n" | nc web 80 | tail -n 1',
  'nslookup -type=a web.default.svc.cluster.local',
  'nslookup -type=a pods.default.svc.cluster.local',
  'nslookup -type=srv _http._tcp.web.default.svc.cluster.local',
  'nslookup absent.default.svc.cluster.local',
  'ping -c 1 one.pods | grep transmitted',
];

/** These containers run as pods of their own. */
const containers: Record<string, object> = {
  exits: shell('echo one; printf two; exit 3'),
  expands: { command: ['echo', '$(A)', '$$(A)', '$(B)'], env: [{ name: 'A', value: 'a' }] },
  absent: { command: ['absent'] },
  typo: shell('ecoh hello'),
  message: shell('echo bye > /dev/termination-log'),
  fallback: shell('echo why; false', { terminationMessagePolicy: 'FallbackToLogsOnError' }),
  user: shell('exec 2>&1; id -u; id -g; touch /tmp/a /a', { securityContext: { runAsUser: 1000, runAsGroup: 3000 } }),
  'read-only': shell('touch /tmp/a', { securityContext: { readOnlyRootFilesystem: true } }),
  folder: shell('pwd', { workingDir: '/new/folder' }),
};

const real = commandsFor('/etc/wherry/admin.kubeconfig');
let simulated: Awaited<ReturnType<typeof startLearner>>;

beforeAll(async () => {
  await loadBusyboxImage();
  simulated = await startLearner({ nodes: 1, lifelike: true });
  for (const user of [real, simulated]) {
    await user.kubectl('create configmap config --from-literal=colour=grün --from-literal=size=3');
    await user.kubectl('create secret generic secret --from-literal=word=open');
    await user.apply(...servers());
    await user.kubectl('wait pod/web pod/closed --for=condition=Ready --timeout=110s');
    await user.apply(
      claim('kept'),
      client(),
      ...Object.entries(containers).map(([name, one]) => pod(name, { ...one, image }, { restartPolicy: 'Never' })),
    );
    await eventually(async () => expect((await user.exec('client', 'wget -qO- web')).stdout).toBe('one\n'));
  }
}, 300_000);
afterAll(() => simulated.cluster.stop());

test.for([...inCluster, ...scripts.map(({ script }) => script)].map((script, index) => [script, index] as const))(
  'the script %j has the same output and exit code on both sorts of nodes',
  async ([script, index]) => {
    const [expected, actual] = await Promise.all(
      [real, simulated].map(async (user) => {
        const result = await user.exec('client', `mkdir /tmp/${index}; cd /tmp/${index}; ${script}`);
        return JSON.stringify(result, undefined, 1).replaceAll(/10(\.\d+){3}/g, 'ADDRESS');
      }),
    );
    expect(actual).toBe(expected);
  },
);

test.for(Object.keys(containers))('the container "%s" ends in the same way on both sorts of nodes', async (name) => {
  const [expected, actual] = await Promise.all(
    [real, simulated].map(async (user) => {
      const state = await eventually(
        async () =>
          JSON.parse(await user.kubectl(`get pod ${name} -o jsonpath={..state.terminated}`)) as Record<string, string>,
      );
      // Each runtime has its own words around the cause.
      const message = /exec: .*\$PATH/.exec(state['message'] ?? '')?.[0] ?? state['message'];
      return [state['exitCode'], state['reason'], message, await user.kubectl(`logs ${name}`)];
    }),
  );
  expect(actual).toEqual(expected);
});

function servers(): object[] {
  const server = shell('hostname > /tmp/index.html; httpd -f -p 8080 -h /tmp', { image });
  const ports = [{ name: 'http', port: 80, targetPort: 8080 }];
  const selector = { app: 'web' };
  return [
    policy('closed', {}),
    pod('web', server, { hostname: 'one', subdomain: 'pods' }),
    pod('closed', server),
    pod('not-ready', { ...server, readinessProbe: { httpGet: { path: '/absent', port: 8080 } } }),
    ...['closed', 'not-ready', 'empty'].map((name) => service(name, { ports })),
    service('web', { type: 'NodePort', ports: [{ ...ports[0], nodePort: 30_999 }] }),
    service('pods', { selector, clusterIP: 'None' }),
    service('wrong-port', { selector }),
    service('alias', { type: 'ExternalName', externalName: 'web.default.svc.cluster.local' }),
  ];
}

function client(): object {
  const field = (name: string, fieldPath: string) => ({ name, valueFrom: { fieldRef: { fieldPath } } });
  const env = [
    { name: 'PLAIN', value: 'plain' },
    { name: 'FROM_MAP', valueFrom: { configMapKeyRef: { name: 'config', key: 'colour' } } },
    { name: 'FROM_SECRET', valueFrom: { secretKeyRef: { name: 'secret', key: 'word' } } },
    { name: 'JOINED', value: '$(PLAIN)-$(FROM_MAP)' },
    field('OWN_NAME', 'metadata.name'),
    field('OWN_IP', 'status.podIP'),
    field('NODE_IP', 'status.hostIP'),
  ];
  const volumes = [
    { name: 'config', configMap: { name: 'config' } },
    { name: 'secret', secret: { secretName: 'secret' } },
    { name: 'about', downwardAPI: { items: [{ path: 'labels', fieldRef: { fieldPath: 'metadata.labels' } }] } },
    { name: 'shared', emptyDir: {} },
    { name: 'kept', persistentVolumeClaim: { claimName: 'kept' } },
  ];
  const volumeMounts = [
    ...volumes.map(({ name }) => ({ name, mountPath: `/${name}` })),
    { name: 'config', mountPath: '/single', subPath: 'size' },
  ];
  const first = shell('echo first > /shared/from-init', { name: 'first', image, ...mounts({ shared: '/shared' }) });
  return pod('client', shell('sleep 1d', { image, env, volumeMounts }), { volumes, initContainers: [first] });
}
