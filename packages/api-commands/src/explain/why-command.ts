import type { KubeObject } from '@wherry/apimachinery';
import {
  array,
  bool,
  CliError,
  defineCommand,
  SilentExit,
  string,
  UsageError,
  type CommandSpec,
  type Invocation,
} from '@wherry/command-line';
import {
  describeNotExamined,
  examine,
  type Report,
  explainAccess,
  explainConnection,
  findingsAbout,
  findingsInNamespace,
  formatRef,
  isCustom,
  parseServiceAddress,
  withUniqueKind,
  type Answer,
  type Finding,
  type Snapshot,
} from '@wherry/diagnosis';
import { findApiResource, getObject, resolveTargets, serverResources } from '@wherry/kubectl/resources';
import { formatAnswer, formatNotExamined, formatReport } from './format-findings.ts';
import { escapeControls, lineWidthOf } from './format-step.ts';
import { readCluster } from './read-cluster.ts';

const flags = {
  'all-namespaces': bool('Examine the whole cluster. With --as, ask about all namespaces.', false, { short: 'A' }),
  from: string('The pod at which a connection begins. Requires --to.'),
  to: string('The Service to which the pod connects, as SERVICE[.NAMESPACE][:PORT]'),
  as: string('The user whose request to examine, such as system:serviceaccount:NAMESPACE:NAME'),
  'as-group': array('A group of the user of --as. Repeat the flag for several groups.'),
  output: string('Output format. One of: (json).', '', { short: 'o' }),
};
type Why = Invocation<typeof flags>;

/** The result of any form of the command. */
interface Result extends Partial<Answer> {
  readonly findings: readonly Finding[];
  readonly snapshot: Snapshot;
  readonly notes?: Report['notes'];
  readonly notReady?: Report['notReady'];
  /** The things that the result is no statement about, in words. */
  readonly notExamined: readonly string[];
  /** The examined objects, for `formatReport`. */
  readonly place?: string;
}

const otherQuestions = [
  'whether the programs give the right answers, and how fast',
  'whether a certain pod reaches a Service: wherry why --from POD --to SERVICE:PORT',
  'permissions: wherry why --as USER VERB RESOURCE',
];

export const whyCommand: CommandSpec = defineCommand({
  name: 'why',
  summary: 'Find the root cause of a problem, and show a command that would repair it',
  usage: '[TYPE/NAME | --from POD --to SERVICE:PORT | --as USER VERB RESOURCE[/NAME]] [flags]',
  description: `Find out why an object, a namespace or the cluster does not work. For each root cause, show the chain of objects that
leads to it, the evidence, and a command that would repair it.

The command only reads, and works with any Kubernetes cluster. Its exit code is 1 if something is wrong.`,
  examples: `# Find out why a Deployment is not ready
wherry why deployment/web

# Examine the current namespace, or the whole cluster
wherry why
wherry why -A

# Follow a connection through DNS, endpoints and NetworkPolicies
wherry why --from client --to web:80

# Name the binding that allows a request, or the nearest one that does not
wherry why --as system:serviceaccount:shop:robot list secrets -n shop`,
  flags,
  run: async (invocation) => {
    const { flags: given, out, err, session } = invocation;
    if (given.output !== '' && given.output !== 'json')
      throw new UsageError(`unable to match a printer suitable for the output format ${given.output}`);
    const { snapshot, place = '', ...result } = await answerQuestion(invocation);
    const { unreadable } = snapshot;
    if (unreadable.length > 0)
      err(`Warning: some causes may be missed, because you cannot list ${unreadable.toSorted().join(', ')}\n`);
    const { findings, steps, notes = [], notReady = [] } = result;
    const skipped = steps ? [] : (snapshot.skipped ?? []);
    const notExamined = [...skipped, ...result.notExamined];
    if (given.output === 'json')
      out(`${escapeControls(JSON.stringify({ ...result, notes, notReady, notExamined, unreadable }, undefined, 4))}\n`);
    else {
      const namespace = given['all-namespaces'] ? undefined : await session.namespace();
      const width = lineWidthOf(invocation.io.stdout);
      out(
        steps
          ? formatAnswer({ steps, findings }, namespace, width)
          : formatReport({ findings, notes, notReady }, place, namespace, width),
      );
      if (findings.length === 0) out(formatNotExamined(notExamined, width));
      else if (skipped.length > 0) out(formatNotExamined(skipped, width));
    }
    if (findings.length > 0) throw new SilentExit(1);
  },
});

function answerQuestion(invocation: Why): Promise<Result> {
  const { flags: given, args } = invocation;
  const isConnection = given.from !== '' || given.to !== '';
  if (isConnection && (given.from === '' || given.to === '' || given.as !== '' || args.length > 0))
    throw new UsageError('a connection needs both --from POD and --to SERVICE:PORT, and nothing else');
  if (given['as-group'].length > 0 && given.as === '') throw new UsageError('--as-group needs --as');
  if (isConnection) return examineConnection(invocation);
  if (given.as !== '') return examineAccess(invocation);
  return args.length > 0 ? examineObject(invocation) : examineAll(invocation);
}

async function examineAll(invocation: Why): Promise<Result> {
  const namespace = invocation.flags['all-namespaces'] ? undefined : await invocation.session.namespace();
  const snapshot = await readCluster(invocation, { namespace, isThorough: true });
  const where = namespace === undefined ? 'the cluster' : `the namespace ${namespace}`;
  requireReadable(snapshot, ['pods'], where);
  const isNamespace = ({ kind, metadata }: KubeObject): boolean => kind === 'Namespace' && metadata.name === namespace;
  if (namespace !== undefined && !snapshot.unreadable.includes('namespaces') && !snapshot.objects.some(isNamespace))
    throw new CliError(`namespaces "${namespace}" not found`);
  const all = examine(snapshot);
  const report = namespace === undefined ? all : narrow(all, (list) => findingsInNamespace(list, namespace));
  const outside =
    all.findings.length > report.findings.length ? ['the rest of the cluster, which has problems: wherry why -A'] : [];
  const unknown = describeNotExamined(snapshot, namespace ? { kind: 'Namespace', name: namespace } : undefined);
  return { snapshot, ...report, place: `in ${where}`, notExamined: [...outside, ...unknown, ...otherQuestions] };
}

async function examineObject(invocation: Why): Promise<Result> {
  const { session, io, args } = invocation;
  const targets = await resolveTargets(session, io, { args, verb: 'why' });
  const [target, ...others] = targets.kind === 'objects' ? targets.infos : [];
  if (target === undefined || others.length > 0)
    throw new UsageError('name exactly one object, such as deployment/web');
  const object = withUniqueKind((await getObject(session, target)) as KubeObject);
  const ref = { kind: object.kind ?? '', name: target.name, namespace: target.namespace };
  const namespace = ref.kind === 'Namespace' ? ref.name : ref.namespace;
  const snapshot = await readCluster(invocation, { namespace, objects: [object], isThorough: true });
  const isKnown =
    !isCustom(object) &&
    !/^(ConfigMap|Secret|ResourceQuota|LimitRange|\w+Class)$/.test(ref.kind) &&
    snapshot.lists.some((list) => list.startsWith(`${ref.kind}/`));
  const notExamined = [
    ...(isKnown ? [] : [`the settings of this ${ref.kind}: only its status was read, if it has one`]),
    ...describeNotExamined(snapshot, ref),
    ...otherQuestions,
  ];
  return {
    snapshot,
    ...narrow(examine(snapshot), (list) => findingsAbout(list, ref)),
    place: `with ${formatRef(ref)}`,
    notExamined,
  };
}

async function examineConnection(invocation: Why): Promise<Result> {
  const { flags: given, session } = invocation;
  const from = { namespace: await session.namespace(), name: given.from.replace(/^(pods?|po)\//, '') };
  const { name, namespace = from.namespace } = parseServiceAddress(given.to);
  const snapshot = await readCluster(invocation, {
    namespace: from.namespace,
    otherNamespaces: [namespace, 'kube-system'],
    isThorough: true,
  });
  for (const one of new Set([from.namespace, namespace])) {
    const isRead = ['Pod', 'Service', 'NetworkPolicy'].every((kind) => snapshot.lists.includes(`${kind}/${one}`));
    if (!isRead)
      throw new CliError(`you need permission to list pods, services and networkpolicies in the namespace ${one}`);
  }
  return {
    snapshot,
    ...explainConnection(snapshot, { from, to: given.to }),
    notExamined: [
      ...describeNotExamined(snapshot, { kind: 'Service', name, namespace }),
      'the policies that a network add-on or a service mesh has in its own resources',
      'the network itself, and whether the program listens: no packet was sent',
    ],
  };
}

async function examineAccess(invocation: Why): Promise<Result> {
  const { flags: given, args, session } = invocation;
  const [verb, target = ''] = args;
  if (verb === undefined || args.length !== 2)
    throw new UsageError('--as needs a verb and a resource, such as "list secrets"');
  const [type = '', ...rest] = target.split('/');
  const found = findApiResource(await serverResources(session), type);
  if (found === undefined) throw new CliError(`the server doesn't have a resource type ${JSON.stringify(type)}`);
  const [subresource] = subresources.has(rest.at(-1) ?? '') ? rest.splice(-1) : [];
  const namespace = given['all-namespaces'] || !found.namespaced ? undefined : await session.namespace();
  // The bindings of other namespaces show whether the user has the right there instead.
  let snapshot = await readCluster(invocation, { withRoles: true });
  if (snapshot.unreadable.includes('rolebindings'))
    snapshot = await readCluster(invocation, { namespace, withRoles: true });
  const resource = subresource === undefined ? found.plural : `${found.plural}/${subresource}`;
  const question = {
    user: given.as,
    groups: given['as-group'],
    verb,
    resource,
    group: found.group,
    namespace,
    name: rest[0],
  };
  const answer = explainAccess(snapshot, question);
  const needed = ['rolebindings', 'roles', 'clusterrolebindings', 'clusterroles'];
  if (!answer.allowed) requireReadable(snapshot, needed, 'the cluster');
  return {
    snapshot: { ...snapshot, unreadable: [] },
    ...answer,
    notExamined: ['admission, and other authorizers than RBAC'],
  };
}

/** In `pods/log`, the second part is a subresource, and in `pods/web` a name. */
const subresources = new Set(
  'status scale log exec attach portforward proxy eviction binding token approval ephemeralcontainers resize finalize'.split(
    ' ',
  ),
);

function requireReadable({ unreadable }: Snapshot, resources: readonly string[], where: string): void {
  const lacking = resources.filter((resource) => unreadable.includes(resource));
  if (lacking.length > 0) throw new CliError(`you need permission to list ${lacking.join(', ')} in ${where}`);
}

function narrow({ findings, notes, notReady }: Report, select: (list: readonly Finding[]) => Finding[]): Report {
  return { findings: select(findings), notes: select(notes), notReady: select(notReady) };
}
