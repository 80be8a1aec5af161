import { inert, testsIn, warns, type Table } from './table.ts';

const verbs = 'apps/apiserver/src/verbs';
const lists = testsIn(`${verbs}/list.integration.test.ts`);
const watches = testsIn(`${verbs}/watch.integration.test.ts`);
const deletions = testsIn(`${verbs}/delete.integration.test.ts`);
const applies = testsIn(`${verbs}/apply.integration.test.ts`);
const evictions = testsIn(`${verbs}/subresources/eviction.integration.test.ts`);
const garbage = testsIn('apps/controller-manager/src/garbage.integration.test.ts');
const streams = testsIn('apps/apiserver/src/streaming/pods.integration.test.ts');
const docker = testsIn('test/netns/kubelet-streaming.test.ts');
const here = testsIn('apps/apiserver/src/testing/fields/parameters.integration.test.ts');

const typeMeta = { 'apiVersion kind': inert('They select the schema.') };
const pages = deletions('deletecollection deletes only the page that limit and continue select');
const initialEvents = watches('sendInitialEvents shows the state, then a bookmark that says so');
const freshness = here('get and list return the stored object for a resourceVersion that is not in the future');
const dryRun = deletions('a deletion with dryRun changes nothing, and orphanDependents selects the policy Orphan');
const preconditions = deletions('preconditions can also be parameters of the query');

const deletion: Table = {
  gracePeriodSeconds: deletions('a running pod is given its grace period, which can be shortened'),
  ignoreStoreReadErrorWithClusterBreakingPotential: warns(true),
  orphanDependents: dryRun,
  propagationPolicy: {
    Background: garbage('what is owned goes after its owner in the background'),
    Foreground: garbage('an owner deleted in the foreground goes after all that block it'),
    Orphan: garbage('orphans stay, without their owner'),
  },
};

/** The query parameters of get, list, watch, create, update, patch, delete and deletecollection. */
export const queryParameters: Table = {
  ...deletion,
  'allowWatchBookmarks sendInitialEvents': initialEvents,
  'continue limit': lists('pages are of one revision').and(pages),
  dryRun: { All: here('create, update and patch change nothing with dryRun').and(dryRun) },
  fieldManager: applies('are managed by the User-Agent up to its slash, or by whom the request names'),
  'fieldSelector labelSelector': lists('selectors choose by labels and fields')
    .and(watches('begins or ceases to match a selector'))
    .and(deletions('deletecollection takes what the selector matches')),
  fieldValidation: {
    'Ignore Strict Warn': testsIn(`${verbs}/patch.integration.test.ts`)(
      'refused, warned of or taken, as fieldValidation',
    ),
  },
  force: applies('refuses to change what others manage'),
  includeObject: lists('a table has upstream’s columns and as much of the object as was asked for'),
  pretty: testsIn('apps/apiserver/src/encoding/content.integration.test.ts')('%s %j is indented'),
  resourceVersion: freshness.and(watches('a watch from a revision shows exactly')).and(preconditions),
  resourceVersionMatch: { Exact: lists('an exact resourceVersion reads the past'), NotOlderThan: freshness },
  shardSelector: warns('shardRange(object.metadata.uid, "0x0", "0x1")'),
  timeout: lists('the parameter timeout ends a request that waits'),
  'timeoutSeconds watch': watches('timeoutSeconds ends a watch'),
  uid: preconditions,
};

export const deleteOptions: Table = {
  ...typeMeta,
  ...deletion,
  dryRun: { All: dryRun.and(evictions('on a dry run changes neither pod nor budget')) },
  preconditions: {
    resourceVersion: preconditions,
    uid: deletions('a precondition that does not hold is a conflict').and(
      evictions('of a pod that is not the one meant'),
    ),
  },
};

const evictionOptions = here('an eviction deletes the pod with its options, and rejects the unsafe one');

export const eviction: Table = {
  ...typeMeta,
  deleteOptions: {
    ...deleteOptions,
    gracePeriodSeconds: evictionOptions,
    ignoreStoreReadErrorWithClusterBreakingPotential: evictionOptions,
  },
  metadata: evictions('and for a body of another name'),
};

const selected = streams('exec and attach reach the selected container');

export const attachOptions: Table = {
  ...typeMeta,
  container: selected,
  'stderr stdin stdout': selected.and(docker('exec returns output, error output')).and(docker('exec -i forwards')),
  tty: selected.and(docker('exec -it has a terminal')),
};

export const execOptions: Table = {
  ...attachOptions,
  command: docker('exec returns output, error output and exit code'),
};

export const portForwardOptions: Table = {
  ...typeMeta,
  ports: streams('the ports of port-forward are passed to the kubelet').and(
    docker('the JavaScript client can run commands and forward ports'),
  ),
};

const forwarded = streams('logs come from the kubelet of the pod, with the requested options');
const dockerLogs = testsIn('apps/kubelet/src/server/log-options.test.ts')(
  'the log option %s selects what Docker sends',
);

export const logOptions: Table = {
  container: streams('the container must be named if there are several'),
  follow: streams('a followed log arrives while it is written').and(dockerLogs),
  insecureSkipTLSVerifyBackend: streams('insecureSkipTLSVerifyBackend reads the log'),
  'limitBytes tailLines timestamps': forwarded.and(docker('logs supports its options')),
  previous: forwarded.and(testsIn('test/netns/kubelet.test.ts')('and its previous log can be read')),
  sinceSeconds: forwarded.and(dockerLogs),
  sinceTime: streams('boolean options can be written in any case').and(dockerLogs),
  stream: { 'All Stderr Stdout': streams('stdout or stderr can be read alone').and(dockerLogs) },
};
