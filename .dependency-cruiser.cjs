const { globSync } = require('node:fs');
const { dirname, sep } = require('node:path');

/** The four groups of ARCHITECTURE.md. */
const groups = require('./test/repository/groups.json');
const inside = (folders) => `^(${folders.join('|')})/`;

/** The allowed imports between packages (ARCHITECTURE.md). `from` may import the packages listed here and no others. */
const ladder = {
  basics: [],
  host: [],
  apimachinery: [],
  api: ['apimachinery'],
  cel: ['apimachinery'],
  'network-policy': ['api', 'apimachinery'],
  'service-rules': ['node-iptables', 'network-policy', 'api', 'apimachinery'],
  scheduling: ['api', 'apimachinery'],
  diagnosis: ['network-policy', 'scheduling', 'api', 'apimachinery'],
  client: ['api', 'apimachinery'],
  'command-line': ['client', 'api', 'apimachinery'],
  kubectl: ['command-line', 'client', 'api', 'apimachinery', 'streaming', 'pki'],
  'api-commands': ['kubectl', 'diagnosis', 'command-line', 'client', 'api', 'apimachinery'],
  rehearsal: ['diagnosis', 'bundle', 'client', 'api', 'apimachinery'],
  raft: [],
  store: ['raft', 'host'],
  pki: [],
  daemon: ['tracing', 'host'],
  'folder-copy': ['daemon', 'host'],
  tracing: ['grpc'],
  'node-iptables': ['host'],
  nftables: ['host'],
  streaming: [],
  grpc: ['host'],
  cni: [],
  shell: [],
  bundle: ['pki'],
};
const others = (allowed) => `^packages/(?!(basics|${allowed.join('|')})/)`;

/**
 * The layers of the apiserver (apps/apiserver/README.md). A layer may import those below it in this list. The files in
 * src/ itself put the layers together.
 */
const apiserverLayers = [
  'pipeline',
  'custom-resources',
  'controllers',
  'aggregation',
  'streaming',
  'discovery',
  'verbs',
  'trace',
  'audit',
  'encoding',
  'writes',
  'admission',
  'access',
  'schemas',
  'registry',
  'tracing',
  'request',
  'cache',
  'storage',
  'event-loop',
];
const apiserver = '^apps/apiserver/src/';

/** The layers of the kubelet (apps/kubelet/README.md), in the same form. */
const kubeletLayers = [
  'start',
  'server',
  'shutdown',
  'backup-hooks',
  'shared-export',
  'static-pods',
  'node',
  'options',
  'eviction',
  'garbage-collection',
  'worker',
  'worker/core',
  'metrics',
  'stats',
  'probes',
  'images',
  'volumes',
  'volumes/objects',
  'volumes/disk',
  'plugins',
  'network',
  'bootstrap',
  'runtime',
  'cgroups',
  'pod/status',
  'pod/plan',
  'pod/admission',
  'pod/settings',
  'pod/state',
  'env',
  'events',
  'files',
  'timers',
  'size-budget',
  'logger',
];
const kubelet = '^apps/kubelet/src/';
const test = '\\.test\\.ts$';

/** The folders of kube-proxy (apps/kube-proxy/README.md), with the paths in its src/ that each may import besides its own. */
const proxyLayers = {
  core: [],
  iptables: ['core/'],
  nftables: ['core/'],
  ipvs: ['core/', 'iptables/'],
  announcer: ['core/'],
  shell: ['core/', 'announcer/', '(iptables|nftables|ipvs)/(backend|cleanup)\\.ts', 'flags\\.ts'],
};
const proxy = '^apps/kube-proxy/src/';

/** The layers of the command line (apps/wherry/README.md), from the top. */
const wherryLayers = ['commands', 'life-cycle', 'checks', 'runtimes|daemons|certs|store|add-ons', 'host', 'config'];
const wherry = '^apps/wherry/src/';
const wherryRules = [
  ...wherryLayers.map((layer, index) => ({
    name: `wherry-layer-${layer}`,
    from: { path: `${wherry}(${layer})/`, pathNot: test },
    to: { path: `${wherry}(?!(${wherryLayers.slice(index).join('|')})/)` },
  })),
  {
    name: 'only-the-list-imports-commands',
    from: { path: `${wherry}(?!command-list\\.ts)`, pathNot: test },
    to: { path: `${wherry}commands/.*-command\\.ts$` },
  },
  {
    name: 'no-io-in-the-config-of-wherry',
    from: { path: `${wherry}config/`, pathNot: test },
    to: { dependencyTypes: ['core'], pathNot: '^(node:)?(path|util)$' },
  },
  {
    name: 'compose-imports-one-module-of-wherry',
    from: { path: '^apps/compose/' },
    to: { path: '^apps/(?!compose/|wherry/src/for-compose\\.ts)' },
  },
].map((rule) => ({ ...rule, severity: 'error' }));

const testCode = ['\\.(test|test-support)\\.ts$', '/testing/'];

/** The core imports only itself, so no chain of imports leads from it to a tool. */
const groupRules = [
  {
    name: 'the-core-and-add-ons-import-only-the-core',
    from: { path: inside([...groups.core, ...groups.addOns]) },
    to: {
      pathNot: ['^$1/', inside(groups.core), '^test/harness/', '(^|/)node_modules/'],
      dependencyTypesNot: ['core'], // Node's own modules.
    },
  },
  {
    name: 'the-core-and-add-ons-import-no-test-code',
    comment: 'Test code may import the harness, which imports tools.',
    from: { path: inside([...groups.core, ...groups.addOns]), pathNot: testCode },
    to: { path: testCode },
  },
].map((rule) => ({ ...rule, severity: 'error' }));

// No rule would apply to a workspace that the lists lack.
for (const manifest of globSync('{apps,packages}/*/package.json', { cwd: __dirname })) {
  const [parent, name] = dirname(manifest).split(sep);
  const folder = `${parent}/${name}`;
  const ownGroups = Object.values(groups).filter((folders) => folders.includes(folder));
  if (ownGroups.length !== 1)
    throw new Error(`list ${folder} in exactly one of the groups in test/repository/groups.json`);
  if (parent === 'packages' && !Object.hasOwn(ladder, name))
    throw new Error(`add ${name} to the ladder in ${__filename}`);
}

module.exports = {
  forbidden: [
    { name: 'no-circular', comment: 'Type imports included.', severity: 'error', from: {}, to: { circular: true } },
    ...groupRules,
    {
      name: 'apps-do-not-import-apps',
      severity: 'error',
      from: {
        path: '^apps/([^/]+)/',
        pathNot: '^apps/(standalone|rehearse|check-operator|playground|site|npm-package|compose)/',
      },
      to: { path: '^apps/', pathNot: '^apps/$1/' },
    },
    {
      name: 'the-playground-has-no-host',
      severity: 'error',
      from: { path: '^apps/playground/' },
      to: { path: '^apps/wherry/' },
    },
    { name: 'packages-do-not-import-apps', severity: 'error', from: { path: '^packages/' }, to: { path: '^apps/' } },
    {
      name: 'a-suite-imports-no-other-suite',
      severity: 'error',
      from: { path: '^(test/(api|cluster|hosts|node)/[^/]+|test/[^/]+|apps|packages)/' },
      to: { path: '^test/', pathNot: ['^$1/', '^test/(harness/|suites\\.ts)'] },
    },
    {
      name: 'only-tests-import-the-harness',
      severity: 'error',
      from: { path: '^(apps|packages)/', pathNot: testCode },
      to: { path: '^test/harness/' },
    },
    {
      name: 'workspaces-import-the-harness-by-its-name',
      severity: 'error',
      from: { path: '^(apps|packages)/' },
      to: { path: '^test/harness/', dependencyTypes: ['local'], dependencyTypesNot: ['aliased'] },
    },
    {
      name: 'examples-import-only-packages',
      severity: 'error',
      from: { path: '^examples/' },
      to: { path: '^(apps|test)/' },
    },
    ...Object.entries(ladder).map(([name, allowed]) => ({
      name: `ladder-${name}`,
      severity: 'error',
      from: { path: `^packages/${name}/` },
      to: { path: others([name, ...allowed]) },
    })),
    ...apiserverLayers.map((layer, index) => ({
      name: `apiserver-layer-${layer}`,
      comment: 'Tests may import anything.',
      severity: 'error',
      from: { path: `${apiserver}${layer}[./]`, pathNot: '\\.(test|test-support)\\.ts$' },
      to: { path: `${apiserver}(?!(${apiserverLayers.slice(index).join('|')})[./])` },
    })),
    ...kubeletLayers.map((layer, index) => ({
      name: `kubelet-layer-${layer}`,
      severity: 'error',
      from: { path: `${kubelet}${layer}[./]`, pathNot: test },
      to: { path: `${kubelet}(?!(${kubeletLayers.slice(index).join('|')})[./])` },
    })),
    {
      name: 'only-the-docker-runtime-imports-dockerode',
      severity: 'error',
      from: { path: kubelet, pathNot: `${kubelet}runtime/docker/` },
      to: { path: 'node_modules/(@types/)?docker(ode|-modem)/' },
    },
    {
      name: 'only-the-cri-runtime-and-plugins-import-grpc',
      severity: 'error',
      from: { path: kubelet, pathNot: `${kubelet}(runtime/cri|plugins|volumes/csi|testing)/` },
      to: { path: '^packages/grpc/' },
    },
    {
      name: 'only-the-composition-root-chooses-the-runtime',
      severity: 'error',
      from: { path: kubelet, pathNot: [`${kubelet}(runtime/(docker|cri)/|start/open-local-node\\.ts)`, test] },
      to: { path: `${kubelet}runtime/(docker|cri)/` },
    },
    ...wherryRules,
    ...Object.entries(proxyLayers).map(([layer, allowed]) => ({
      name: `kube-proxy-layer-${layer}`,
      severity: 'error',
      from: { path: `${proxy}${layer}/`, pathNot: '\\.test\\.ts$' },
      to: { path: `${proxy}(?!${[`${layer}/`, ...allowed].join('|')})` },
    })),
    {
      name: 'only-the-iptables-backend-of-kube-proxy-knows-iptables',
      severity: 'error',
      from: { path: [`${proxy}(?!iptables/|ipvs/|testing/)`, '^packages/service-rules/src/(?!iptables/)'] },
      to: { path: '^packages/(node-iptables|service-rules/src/iptables)/' },
    },
    {
      name: 'only-the-nftables-backend-of-kube-proxy-knows-nftables',
      severity: 'error',
      from: { path: `${proxy}(?!nftables/)` },
      to: { path: '^packages/nftables/' },
    },
    {
      name: 'only-the-apiserver-defaults-and-validates',
      comment:
        "The kubelet's static pods and the objects of a rehearsal bypass it. A test asks which fields of a pod are stored.",
      severity: 'error',
      from: {
        path: '^(apps|packages|test)/',
        pathNot: [
          '^(apps/apiserver|apps/kubelet/src/static-pods|apps/rehearse/src/copy|packages/api)/',
          'fields/pod-fields\\.test\\.ts$',
        ],
      },
      to: { path: '^packages/api/src/(defaults|validation)/' },
    },
    {
      name: 'only-the-apiserver-touches-the-store',
      severity: 'error',
      comment: 'The apps that run a cluster in their own process open one, and hand it to the apiserver.',
      from: { path: '^apps/', pathNot: '^apps/(apiserver|wherry|compose|standalone|rehearse|check-operator)/' },
      to: { path: '^packages/store/' },
    },
    {
      name: 'the-command-line-speaks-to-the-store-from-outside',
      comment: 'wherry etcd: the messages of the etcd v3 API, backups and data directories; never a running store.',
      severity: 'error',
      from: { path: '^apps/(wherry|compose)/' },
      to: {
        path: '^packages/store/',
        pathNot: '^packages/store/src/(etcd-proto/|(backup(-files|-directory)?|first-start)\\.ts$)',
      },
    },
    {
      name: 'no-io-in-api-and-apimachinery',
      severity: 'error',
      from: {
        path: '^packages/((api|apimachinery|network-policy|scheduling)/src/|basics/src/(ip|duration|kubernetes-version|pem|varint)\\.ts)',
        pathNot: '\\.test\\.ts$',
      },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'no-io-through-basics',
      severity: 'error',
      from: { path: '^packages/(api|apimachinery|network-policy|scheduling)/src/', pathNot: '\\.test\\.ts$' },
      to: { path: '^packages/basics/', pathNot: '/(ip|duration|kubernetes-version|pem|varint)\\.ts$' },
    },
    {
      name: 'tracing-is-loaded-only-if-it-is-on',
      severity: 'error',
      from: { path: '^(apps|packages)/', pathNot: [test, '/tracing/'] },
      to: { path: '^(packages|apps/apiserver/src)/tracing/', dependencyTypesNot: ['dynamic-import', 'type-only'] },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'default'],
      extensions: ['.ts', '.js', '.cjs', '.mjs', '.json'],
    },
  },
};
