/**
 * Modules that the page imports by name, and their files in node_modules. Browsers get this list as an import map. A
 * library that a view needs is added here, together with the libraries that it imports itself.
 */
const thirdParty = {
  '@codemirror/autocomplete': '@codemirror/autocomplete/dist/index.js',
  '@codemirror/commands': '@codemirror/commands/dist/index.js',
  '@codemirror/lang-yaml': '@codemirror/lang-yaml/dist/index.js',
  '@codemirror/language': '@codemirror/language/dist/index.js',
  '@codemirror/lint': '@codemirror/lint/dist/index.js',
  '@codemirror/merge': '@codemirror/merge/dist/index.js',
  '@codemirror/search': '@codemirror/search/dist/index.js',
  '@codemirror/state': '@codemirror/state/dist/index.js',
  '@codemirror/streamparser': '@codemirror/streamparser/dist/index.js',
  '@codemirror/view': '@codemirror/view/dist/index.js',
  '@lezer/common': '@lezer/common/dist/index.js',
  '@lezer/highlight': '@lezer/highlight/dist/index.js',
  '@lezer/lr': '@lezer/lr/dist/index.js',
  '@lezer/yaml': '@lezer/yaml/dist/index.js',
  '@marijn/find-cluster-break': '@marijn/find-cluster-break/src/index.js',
  '@noble/hashes/sha2.js': '@noble/hashes/sha2.js',
  '@noble/hashes/utils.js': '@noble/hashes/utils.js',
  '@xterm/addon-fit': '@xterm/addon-fit/lib/addon-fit.mjs',
  '@xterm/xterm': '@xterm/xterm/lib/xterm.mjs',
  crelt: 'crelt/index.js',
  htm: 'htm/dist/htm.module.js',
  'htm/preact': 'htm/preact/index.module.js',
  'markdown-it': 'markdown-it/dist/browser/markdown-it.esm.min.mjs',
  preact: 'preact/dist/preact.mjs',
  'preact/hooks': 'preact/hooks/dist/hooks.mjs',
  re2js: 're2js/build/index.js',
  'style-mod': 'style-mod/src/style-mod.js',
  uplot: 'uplot/dist/uPlot.esm.js',
  'w3c-keyname': 'w3c-keyname/index.js',
  yaml: 'yaml/browser/index.js',
} as const;

/** Packages of Wherry that do no I/O and need only what browsers have. */
const ownPackages = {
  '@wherry/api/affinity-terms': '/packages/api/src/logic/upstream/affinity-terms.ts',
  '@wherry/api/ingress-certificates': '/packages/api/src/logic/wherry/ingress-certificates.ts',
  '@wherry/api/ingress-routing': '/packages/api/src/logic/upstream/ingress-routing.ts',
  '@wherry/api/load-balancer': '/packages/api/src/logic/wherry/load-balancer.ts',
  '@wherry/api/load-balancer-add-on': '/packages/api/src/logic/wherry/load-balancer-add-on.ts',
  '@wherry/api/pod-logic': '/packages/api/src/logic/pod-logic.ts',
  '@wherry/api/rbac': '/packages/api/src/logic/upstream/rbac.ts',
  '@wherry/api/simulated-ingress': '/packages/api/src/logic/wherry/simulated-ingress.ts',
  '@wherry/api/stopped-parts': '/packages/api/src/logic/wherry/stopped-parts.ts',
  '@wherry/api/volume-copies': '/packages/api/src/logic/wherry/volume-copies.ts',
  '@wherry/api/volume-usage': '/packages/api/src/logic/wherry/volume-usage.ts',
  '@wherry/apimachinery': '/packages/apimachinery/src/index.ts',
  '@wherry/apimachinery/metadata-fields': '/packages/apimachinery/src/metadata-fields.ts',
  '@wherry/basics/compare': '/packages/basics/src/compare.ts',
  '@wherry/basics/concurrency-limit': '/packages/basics/src/concurrency-limit.ts',
  '@wherry/basics/duration': '/packages/basics/src/duration.ts',
  '@wherry/basics/edit-distance': '/packages/basics/src/edit-distance.ts',
  '@wherry/basics/ip': '/packages/basics/src/ip.ts',
  '@wherry/basics/lru-cache': '/packages/basics/src/lru-cache.ts',
  '@wherry/basics/shell-word': '/packages/basics/src/shell-word.ts',
  '@wherry/cel': '/packages/cel/src/index.ts',
  '@wherry/client/yaml-data': '/packages/client/src/yaml-data.ts',
  '@wherry/client/yaml-options': '/packages/client/src/yaml-options.ts',
  '@wherry/client/trace': '/packages/client/src/trace/index.ts',
  '@wherry/diagnosis': '/packages/diagnosis/src/index.ts',
  '@wherry/network-policy': '/packages/network-policy/src/index.ts',
  '@wherry/node-iptables/rules': '/packages/node-iptables/src/rules.ts',
  '@wherry/rehearsal/outline': '/packages/rehearsal/src/outline.ts',
  '@wherry/rehearsal/report': '/packages/rehearsal/src/report.ts',
  '@wherry/rehearsal/wording': '/packages/rehearsal/src/wording.ts',
  '@wherry/scheduling': '/packages/scheduling/src/index.ts',
  '@wherry/service-rules': '/packages/service-rules/src/index.ts',
  '@wherry/service-rules/iptables': '/packages/service-rules/src/iptables/index.ts',
  '#platform': '/packages/service-rules/src/platform/browser.ts',
} as const;

export const importMap: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Object.entries(thirdParty).map(([name, path]) => [name, `/libraries/${path}`])),
  ...ownPackages,
};

/** Names of the folders in node_modules whose files are served. */
export const libraryFolders: readonly string[] = [
  ...new Set(Object.values(thirdParty).map((path) => path.split('/', path.startsWith('@') ? 2 : 1).join('/'))),
];
