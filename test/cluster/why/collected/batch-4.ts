// Set-ups from public threads about broken clusters. They run with simulated programs.
import {
  claim,
  container,
  deployment,
  job,
  object,
  ofApp,
  pod,
  policy,
  service,
  shell,
  volume,
  withClaim,
  withPodAffinity,
  workload,
  type PodParts,
} from '../objects.ts';
import { autoscaler, busybox, client, ingress, ingressClass, nginx, onNode, ports, type Collected } from './parts.ts';

const web = (fields: object = {}, spec: object = {}) => deployment('web', nginx(fields, spec));
const site = [web(ports(80)), service('web', 'web', 80)];
const second = (name: string, parts: PodParts) => container(name, parts.container);
const mount = (mountPath: string) => ({ volumeMounts: [{ name: 'data', mountPath }] });
const settings = { volumes: [{ name: 'data', configMap: { name: 'settings' } }] };
const fromSecret = (key: string) => ({ env: [{ name: 'LOGIN', valueFrom: { secretKeyRef: { name: 'login', key } } }] });
const set = (parts: PodParts, spec: object = {}) =>
  workload('StatefulSet', 'db', parts, { serviceName: 'db', ...spec });
const headless = (name: string) => service(name, 'db', 80, { clusterIP: 'None' });
const cpu = { resources: { requests: { cpu: '50m' } } };
const size = (storage: string) => ({ storageClassName: 'manual', resources: { requests: { storage } } });
const dnsPorts = [{ port: 53, protocol: 'UDP' }, { port: 53 }];
const inNamespace = { to: [{ podSelector: {} }] };
/** Simulated pods cannot call the apiserver, so a script prints its answer. */
const denied = (account: string, request: string) =>
  deployment(
    'agent',
    busybox(
      `while true; do echo 'forbidden: User "system:serviceaccount:shop:${account}" ` +
        `cannot list ${request}'; sleep 10; done`,
      {},
      { serviceAccountName: account },
    ),
  );
const reader = (resource: string, group = '') =>
  object('rbac.authorization.k8s.io/v1', 'ClusterRole', 'reader', {
    rules: [{ apiGroups: [group], resources: [resource], verbs: ['list'] }],
  });
const bind = (kind: string, account: string) =>
  `create ${kind} reader --clusterrole=reader --serviceaccount=${account}`;

export const batch4: readonly Collected[] = [
  // Containers
  {
    name: 'busybox without a command',
    source: 'https://github.com/kubernetes/kubernetes/issues/76589',
    cause: /code 0/,
    steps: ['create deployment box --image=busybox'],
  },
  {
    name: 'flags without a program',
    source: 'https://github.com/microservices-demo/microservices-demo/pull/774',
    cause: /-listen=80/,
    steps: [web({ args: ['-listen=80'] })],
  },
  {
    name: 'bash in busybox',
    source: 'https://github.com/jkwong888/k8s-add-static-routes/pull/2',
    cause: /\/bin\/bash/,
    steps: [workload('DaemonSet', 'routes', busybox('', { command: ['/bin/bash', '-c', 'sleep 999'] }))],
  },
  {
    name: 'two nginx in a pod',
    source: 'https://github.com/kubernetes/kubernetes/issues/36348',
    cause: /in use/,
    steps: [pod('web', { pod: { containers: [second('one', nginx()), second('two', nginx())] } })],
  },
  {
    name: 'nginx with runAsNonRoot',
    source: 'https://github.com/cloudfoundry/cf-for-k8s/issues/675',
    cause: /runAsNonRoot/,
    steps: [web({ securityContext: { runAsNonRoot: true } })],
  },
  {
    name: 'port 80 without root',
    source: 'https://github.com/bitnami/charts/issues/1463',
    cause: /80.*Permission denied/,
    steps: [
      deployment(
        'web',
        busybox('echo "bind() to 0.0.0.0:80 failed (13: Permission denied)"; exit 1', {
          securityContext: { runAsUser: 1001 },
        }),
      ),
    ],
  },
  {
    name: 'a liveness probe with a wrong port name',
    source: 'https://github.com/nautobot/helm-charts/pull/569',
    cause: /port.*www/,
    steps: [web({ ports: [{ name: 'http', containerPort: 80 }], livenessProbe: { httpGet: { port: 'www' } } })],
  },
  {
    name: 'a liveness probe of a missing page',
    source: 'https://github.com/srcmesh-workshop/kubernetes-adoption-hands-on/pull/20',
    cause: /liveness.*404/is,
    steps: [pod('web', nginx({ livenessProbe: { httpGet: { port: 80, path: '/alive' } } }))],
  },
  {
    name: 'a probe of the port of another version',
    source: 'https://github.com/kubernetes-retired/contrib/issues/1652',
    cause: /10254/,
    steps: [web({ ...ports(80), livenessProbe: { httpGet: { port: 10254 } } })],
  },
  // Configuration
  {
    name: 'a write into a ConfigMap volume',
    source: 'https://github.com/kubernetes/kubernetes/issues/64825',
    cause: /Read-only/i,
    steps: [
      'create configmap settings --from-literal=a=b',
      deployment('web', busybox('mkdir /root/cache && sleep 9999', mount('/root'), settings)),
    ],
  },
  {
    name: 'a ConfigMap that hides the index page',
    source: 'https://github.com/chainguard-images/images/issues/2691',
    cause: /index\.html/,
    steps: [
      'create configmap settings --from-literal=env.js=1',
      web(mount('/usr/share/nginx/html'), settings),
      service('web', 'web', 80),
      client('web'),
    ],
  },
  {
    name: 'a user name that ends in a line break',
    source: 'https://github.com/kubernetes/kubernetes/issues/70241',
    cause: /line break|newline/,
    steps: [
      object('v1', 'Secret', 'login', { stringData: { user: 'shop\n' } }),
      deployment('db', busybox('sleep 9999', fromSecret('user'))),
    ],
  },
  {
    name: 'a DaemonSet with a wrong key',
    source: 'https://github.com/kubernetes/kubernetes/issues/50313',
    cause: /key.*username/,
    steps: [
      'create secret generic login --from-literal=user=a',
      workload('DaemonSet', 'agent', nginx(fromSecret('username'))),
    ],
  },
  {
    name: 'a StatefulSet without its Secret',
    source: 'https://github.com/kubernetes/kubernetes/issues/109597',
    cause: /login.*not exist/,
    steps: [headless('db'), set(nginx(fromSecret('user')))],
  },
  // Scheduling
  {
    name: 'anti-affinity that blocks an update',
    source: 'https://github.com/kubernetes/kubernetes/issues/116891',
    cause: /anti-affinity/i,
    steps: [
      deployment('web', nginx({}, withPodAffinity('podAntiAffinity', 'web').pod), { replicas: 2 }),
      'get pods',
      'get pods',
      'set image deployment/web app=nginx:1.27',
    ],
  },
  {
    name: 'host ports on too few nodes',
    source: 'https://github.com/kubernetes/kubernetes/issues/66568',
    cause: /port/,
    steps: [deployment('web', nginx(ports(80), { hostNetwork: true }), { replicas: 3 })],
  },
  {
    name: 'a GPU that no node offers',
    source: 'https://github.com/NVIDIA/k8s-device-plugin/issues/33',
    cause: /nvidia.com\/gpu/,
    steps: [pod('train', nginx({ resources: { limits: { 'nvidia.com/gpu': 1 } } }))],
  },
  {
    name: 'a DaemonSet for a tainted node',
    source: 'https://github.com/kubernetes/kubernetes/issues/112759',
    cause: /taint/,
    steps: [
      'taint node node-0 node-role.kubernetes.io/control-plane:NoSchedule',
      workload('DaemonSet', 'agent', nginx({}, onNode('node-0'))),
    ],
  },
  // Storage
  {
    name: 'a named volume of another class',
    source: 'https://github.com/testdrivenio/flask-vue-kubernetes/pull/1',
    cause: /class.*manual/i,
    steps: [
      volume('disk', { storageClassName: 'manual' }),
      claim('data', { volumeName: 'disk' }),
      web({}, withClaim('data').pod),
    ],
  },
  {
    name: 'a small claim that took the large volume',
    source: 'https://github.com/IBM/core-dump-handler/issues/78',
    cause: /no free PersistentVolume/,
    steps: [
      volume('large', { storageClassName: 'manual', capacity: { storage: '8Gi' } }),
      claim('logs', size('1Gi')),
      volume('small', { storageClassName: 'manual' }),
      claim('data', size('8Gi')),
      web({}, withClaim('data').pod),
    ],
  },
  {
    name: 'a claim template with a class of another platform',
    source: 'https://github.com/kubernetes/examples/issues/329',
    cause: /thin/,
    steps: [headless('db'), set(nginx(), { volumeClaimTemplates: [claim('data', { storageClassName: 'thin' })] })],
  },
  {
    name: 'an empty folder of the node as the site',
    source: 'https://github.com/kubernetes/website/issues/15870',
    cause: /index\.html/,
    steps: [
      volume('disk', { storageClassName: 'manual' }),
      claim('data', size('1Gi')),
      pod('web', nginx(mount('/usr/share/nginx/html'), withClaim('data').pod)),
      service('web', 'web', 80),
      client('web'),
    ],
  },
  // Services
  {
    name: 'a wrong targetPort for nginx without declared ports',
    source: 'https://github.com/udacity/nd064_course_1/pull/127',
    cause: /port 80\b.*7000|7000.*port 80\b/,
    steps: ['create deployment web --image=nginx:alpine', 'expose deployment web --port=7000'],
  },
  {
    name: 'a containerPort that nginx does not use',
    source: 'https://github.com/kubernetes/kubernetes/issues/20677',
    cause: /port 80\b.*84|84.*port 80\b/,
    steps: [web(ports(84)), 'expose deployment web --port=81 --target-port=84'],
  },
  {
    name: 'a selector with another key',
    source: 'https://github.com/kubernetes/kubernetes/issues/47711',
    cause: /name=web/,
    steps: [web(), service('web', 'web', 80, { selector: { name: 'web' } })],
  },
  {
    name: 'a pod without labels',
    source: 'https://github.com/kubernetes/kubernetes/issues/112481',
    cause: /app=web/,
    steps: [{ ...pod('web', nginx(ports(80))), metadata: { name: 'web' } }, service('web', 'web', 80)],
  },
  {
    name: 'Endpoints without the name of the port',
    source: 'https://github.com/kubernetes/kubernetes/issues/79732',
    cause: /sql/,
    steps: [
      object('v1', 'Service', 'db', { spec: { ports: [{ name: 'sql', port: 5432 }] } }),
      object('v1', 'Endpoints', 'db', { subsets: [{ addresses: [{ ip: '192.0.2.7' }], ports: [{ port: 5432 }] }] }),
    ],
  },
  {
    name: 'one port name in two containers',
    source: 'https://github.com/kubernetes/kubernetes/issues/129838',
    cause: /name.*rpc/,
    steps: [
      deployment('web', {
        pod: {
          containers: [
            second('one', nginx({ ports: [{ name: 'rpc', containerPort: 80 }] })),
            second('two', nginx({ image: 'redis', ports: [{ name: 'rpc', containerPort: 6379 }] })),
          ],
        },
      }),
      service('web', 'web', 'rpc'),
    ],
  },
  {
    name: 'a client on the network of its node',
    source: 'https://github.com/kubernetes/dns/issues/316',
    cause: /dnsPolicy|hostNetwork/,
    steps: [...site, client('web', { hostNetwork: true })],
  },
  // Ingresses
  {
    name: 'a certificate in another namespace',
    source: 'https://github.com/kubernetes/ingress-nginx/issues/1301',
    cause: /site-tls/,
    steps: [
      ...site,
      ingressClass,
      'create secret generic site-tls -n default',
      ingress('web', 80, '/', { tls: [{ secretName: 'site-tls' }] }),
    ],
  },
  {
    name: 'basic authentication without its Secret',
    source: 'https://github.com/kubernetes/ingress-nginx/issues/5282',
    cause: /passwords/,
    steps: [
      ...site,
      ingressClass,
      ingress('web', 80),
      'annotate ingress web nginx.ingress.kubernetes.io/auth-type=basic ' +
        'nginx.ingress.kubernetes.io/auth-secret=passwords',
    ],
  },
  {
    name: 'a backend with a suffix',
    source: 'https://github.com/1Password/connect-helm-charts/issues/140',
    cause: /web-https.*not exist/,
    steps: [...site, ingressClass, ingress('web-https', 80)],
  },
  {
    name: 'a backend port that the Service lacks',
    source: 'https://github.com/nginx/kubernetes-ingress/issues/41',
    cause: /8080/,
    steps: [...site, ingressClass, ingress('web', 8080)],
  },
  // NetworkPolicies
  {
    name: 'a DNS rule for a label that kube-system lacks',
    source: 'https://github.com/projectcalico/calico/issues/5170',
    cause: /DNS/,
    steps: [
      ...site,
      policy('out', {
        policyTypes: ['Egress'],
        egress: [
          inNamespace,
          {
            ports: dnsPorts,
            to: [
              { podSelector: { matchLabels: { 'k8s-app': 'kube-dns' } } },
              { namespaceSelector: { matchLabels: { name: 'kube-system' } } },
            ],
          },
        ],
      }),
      client('web'),
    ],
  },
  {
    name: 'egress only inside the namespace',
    source: 'https://github.com/projectcalico/calico/issues/4309',
    cause: /DNS/,
    steps: [
      ...site,
      policy('inside', { ingress: [{ from: [{ podSelector: {} }] }], egress: [inNamespace] }),
      client('web'),
    ],
  },
  // RBAC
  {
    name: 'a binding for the default account',
    source: 'https://github.com/GoogleCloudPlatform/gke-autoneg-controller/issues/64',
    cause: /agent.*list.*services/,
    steps: [
      'create serviceaccount agent',
      reader('services'),
      bind('clusterrolebinding', 'shop:default'),
      denied('agent', 'resource "services" in API group "" at the cluster scope'),
    ],
  },
  {
    name: 'a RoleBinding in the namespace of the client',
    source: 'https://github.com/bmuschko/ckad-study-guide/issues/3',
    cause: /list.*services.*default/,
    steps: [
      'create serviceaccount agent',
      reader('services'),
      bind('rolebinding', 'shop:agent'),
      denied('agent', 'resource "services" in API group "" in the namespace "default"'),
    ],
  },
  {
    name: 'a role with a misspelled API group',
    source: 'https://github.com/mikkeloscar/pdb-controller/issues/31',
    cause: /list.*poddisruptionbudgets/,
    steps: [
      'create serviceaccount agent',
      reader('poddisruptionbudgets', 'policies'),
      bind('clusterrolebinding', 'shop:agent'),
      denied('agent', String.raw`resource \"poddisruptionbudgets\" in API group \"policy\" at the cluster scope`),
    ],
  },
  {
    name: 'a subject in another namespace',
    source: 'https://github.com/kubeshop/botkube/issues/102',
    cause: /agent.*list.*pods/,
    steps: [
      'create serviceaccount agent',
      reader('pods'),
      bind('clusterrolebinding', 'bots:agent'),
      denied('agent', 'resource "pods" in API group "" at the cluster scope'),
    ],
  },
  // Jobs
  {
    name: 'a sidecar that keeps a Job running',
    source: 'https://github.com/opencadc/science-platform/issues/34',
    cause: /proxy/,
    steps: [job('work', { pod: { containers: [second('work', busybox('echo done')), second('proxy', nginx())] } })],
  },
  {
    name: 'a sidecar that outlasts the deadline',
    source: 'https://github.com/lewagon/rails-k8s-demo/issues/4',
    cause: /proxy/,
    steps: [
      job(
        'work',
        { pod: { containers: [second('work', busybox('echo done')), second('proxy', nginx())] } },
        { activeDeadlineSeconds: 60 },
      ),
    ],
  },
  {
    name: 'runs of a CronJob that never end',
    source: 'https://github.com/oncokb/oncokb/issues/2881',
    cause: /still run|not finish/,
    steps: [workload('CronJob', 'clean', busybox('sleep 99999'), { concurrencyPolicy: 'Allow' })],
  },
  // StatefulSets
  {
    name: 'a corrected image that the pod does not get',
    source: 'https://github.com/kubernetes/kubernetes/issues/88896',
    cause: /old|earlier/,
    steps: [headless('db'), set(nginx({ image: 'nginx:nope' })), 'set image statefulset/db app=nginx'],
  },
  {
    name: 'a headless Service with another name',
    source: 'https://github.com/kubernetes/kubernetes/issues/74950',
    cause: /serviceName|Service db\b.*not exist/,
    steps: [headless('peers'), set(nginx()), client('db-0.peers')],
  },
  {
    name: 'peers that need names before they are ready',
    source: 'https://github.com/kubernetes/kubernetes/issues/66234',
    cause: /publishNotReadyAddresses/,
    steps: [
      headless('db'),
      set(
        busybox('until nslookup db-1.db.shop.svc.cluster.local; do sleep 5; done; touch /tmp/up; sleep 9999', {
          readinessProbe: { exec: shell('cat /tmp/up') },
        }),
        { replicas: 2, podManagementPolicy: 'Parallel' },
      ),
    ],
  },
  {
    name: 'an update that waits for deletions',
    source: 'https://github.com/kubernetes/repo-infra/issues/44',
    cause: /OnDelete/,
    steps: [
      headless('db'),
      set(nginx(), { updateStrategy: { type: 'OnDelete' } }),
      'set image statefulset/db app=nginx:1.27',
    ],
  },
  // Autoscalers
  {
    name: 'a sidecar without a CPU request',
    source: 'https://github.com/hyscale/hyscale/issues/200',
    cause: /agent/,
    steps: [
      deployment('web', { pod: { containers: [second('app', nginx(cpu)), second('agent', busybox('sleep 9999'))] } }),
      autoscaler(),
    ],
  },
  {
    name: 'a finished pod with the labels of the Deployment',
    source: 'https://github.com/kubernetes/kubernetes/issues/79365',
    cause: /migrate/,
    steps: [
      web(cpu),
      {
        ...pod('migrate', busybox('true', {}, { restartPolicy: 'Never' })),
        metadata: { name: 'migrate', labels: ofApp('web').matchLabels },
      },
      autoscaler(),
    ],
  },
  {
    name: 'a target in a removed API group',
    source: 'https://github.com/kubernetes-sigs/metrics-server/issues/389',
    cause: /extensions/,
    steps: [
      web(cpu),
      autoscaler({ scaleTargetRef: { apiVersion: 'extensions/v1beta1', kind: 'Deployment', name: 'web' } }),
    ],
  },
  // Quotas and deletion
  {
    name: 'a StatefulSet without the requests of a quota',
    source: 'https://github.com/hmcts/cnp-flux-config/pull/13765',
    cause: /requests.cpu/,
    steps: ['create quota team --hard=requests.cpu=4,requests.memory=4Gi', headless('db'), set(nginx())],
  },
  {
    name: 'a restart after a new quota',
    source: 'https://github.com/kubesphere/kubesphere/issues/5062',
    cause: /limits.cpu/,
    steps: [web(), 'create quota team --hard=limits.cpu=4,limits.memory=4Gi', 'rollout restart deployment/web'],
  },
  {
    name: 'a claim with the finalizer of an operator',
    source: 'https://github.com/arangodb/kube-arangodb/issues/157',
    cause: /example.com\/member/,
    steps: [
      { ...claim('data'), metadata: { name: 'data', finalizers: ['example.com/member'] } },
      'delete pvc data --wait=false',
    ],
  },
  {
    name: 'a deleted claim that a pod uses',
    source: 'https://github.com/runwhen-contrib/runwhen-local/issues/226',
    cause: /reader/,
    steps: [
      claim('data'),
      pod('reader', nginx(mount('/data'), withClaim('data').pod)),
      'get pods',
      'get pods',
      'delete pvc data --wait=false',
    ],
  },
  {
    name: 'a pod with a finalizer on a removed node',
    source: 'https://github.com/ministryofjustice/cloud-platform/issues/7123',
    cause: /example.com\/track/,
    steps: [
      { ...pod('mail', nginx({}, onNode('node-1'))), metadata: { name: 'mail', finalizers: ['example.com/track'] } },
      'delete node node-1',
      'delete pod mail --wait=false',
    ],
  },
];
