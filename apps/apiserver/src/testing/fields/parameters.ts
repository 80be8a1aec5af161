import { inert, testsIn, warns, type Table } from './table.ts';

const verbs = 'apps/apiserver/src/verbs';
const lists = testsIn(`${verbs}/list.slow.test.ts`);
const watches = testsIn(`${verbs}/watch.integration.test.ts`);
const deletions = testsIn(`${verbs}/delete.integration.test.ts`);
const applies = testsIn(`${verbs}/apply.integration.test.ts`);
const evictions = testsIn(`${verbs}/subresources/eviction.integration.test.ts`);
const garbage = testsIn('apps/controller-manager/src/integration/garbage.slow.test.ts');
const streams = testsIn('apps/apiserver/src/streaming/pods.integration.test.ts');
const docker = testsIn('test/node/kubelet/streaming.test.ts');
const here = testsIn('apps/apiserver/src/testing/fields/parameters.integration.test.ts');

const typeMeta = { 'apiVersion kind': inert('They select the schema.') };
const pages = deletions('deletecollection deletes only the page that limit and continue select');
const initialEvents = watches('sendInitialEvents returns the current objects, a bookmark and then later events');
const freshness = here('get and list return the stored object for a resourceVersion that is not in the future');
const dryRun = deletions('a deletion with dryRun changes nothing, and orphanDependents selects the policy Orphan');
const preconditions = deletions('preconditions can also be parameters of the query');

const deletion: Table = {
  gracePeriodSeconds: deletions(
    'a scheduled pod gets a grace period, which can be shortened, and is removed with a grace period of zero',
  ),
  ignoreStoreReadErrorWithClusterBreakingPotential: testsIn(`${verbs}/delete-unreadable.integration.test.ts`)(
    'an unreadable object can be deleted, but not in a dry run',
  ),
  orphanDependents: dryRun,
  propagationPolicy: {
    Background: garbage('background deletion removes dependents and their dependents'),
    Foreground: garbage('foreground deletion keeps the owner until its blocking dependents are deleted'),
    Orphan: garbage('orphan deletion keeps the dependents and removes their owner reference'),
  },
};

/** The query parameters of get, list, watch, create, update, patch, delete and deletecollection. */
export const queryParameters: Table = {
  ...deletion,
  'allowWatchBookmarks sendInitialEvents': initialEvents,
  'continue limit': lists('all pages of a list have the same revision, even if objects change between them').and(pages),
  dryRun: { All: here('create, update and patch change nothing with dryRun').and(dryRun) },
  fieldManager: applies('use fieldManager as the manager, or else the User-Agent up to its slash'),
  'fieldSelector labelSelector': lists('a list can be filtered by label and field selectors')
    .and(watches('an object that starts or stops matching a selector causes an ADDED or DELETED event'))
    .and(deletions('deletecollection deletes the objects that match the selector')),
  fieldValidation: {
    'Ignore Strict Warn': testsIn(`${verbs}/patch.integration.test.ts`)(
      'with unknown fields gets an error, a warning or neither, according to fieldValidation',
    ),
  },
  force: applies('conflicts with the fields of other managers unless it is forced, and the error names them'),
  includeObject: lists('a table has upstream’s columns, and includeObject selects the content of its rows'),
  pretty: testsIn('apps/apiserver/src/encoding/content.integration.test.ts')('%s %j is indented'),
  resourceVersion: freshness
    .and(watches('a watch from a revision returns exactly the later events, in order'))
    .and(preconditions),
  resourceVersionMatch: {
    Exact: lists('resourceVersionMatch=Exact returns the objects at that revision'),
    NotOlderThan: freshness,
  },
  shardSelector: warns('shardRange(object.metadata.uid, "0x0", "0x1")'),
  timeout: lists('the parameter timeout ends a request that waits'),
  'timeoutSeconds watch': watches('timeoutSeconds ends a watch'),
  uid: preconditions,
};

export const deleteOptions: Table = {
  ...typeMeta,
  ...deletion,
  dryRun: { All: dryRun.and(evictions('changes neither the pod nor the budget in a dry run')) },
  preconditions: {
    resourceVersion: preconditions,
    uid: deletions('a failed precondition is a conflict').and(
      evictions('with a failed precondition is rejected but still decrements the budget, as in upstream'),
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
  metadata: evictions('is rejected for a pod with two budgets, and for a body with another name'),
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
  previous: forwarded.and(testsIn('test/node/kubelet/kubelet.test.ts')('and its previous log can be read')),
  sinceSeconds: forwarded.and(dockerLogs),
  sinceTime: streams('boolean options can be written in any case').and(dockerLogs),
  stream: { 'All Stderr Stdout': streams('stdout or stderr can be read alone').and(dockerLogs) },
};
