// Connects the faults that the checks have found with the faults of the objects that they need.
import type { Pod, Service } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from './cluster-view.ts';
import { isUnavailable } from './extensions/apis.ts';
import { isServiceDown } from './extensions/called-services.ts';
import { findController, followController } from './extensions/controllers.ts';
import { checkCustomResources } from './extensions/custom-resources.ts';
import { refOf, symptomOf, type Fault, type ObjectRef, type Observation, type Symptom } from './finding.ts';
import { writersOf } from './graph/custom-references.ts';
import { describeInference, symptomAlong, type Dependency } from './graph/dependency.ts';
import { graphOf } from './graph/graph.ts';
import { isCustom, serverKinds } from './kinds.ts';
import { failuresIn, isConnectionFailure, replicaLogOf } from './logs.ts';
import { managerOf } from './managers.ts';
import { adviceCommands } from './repairs/commands.ts';
import { allContainers } from './repairs/pod-templates.ts';
import { reportedState } from './reported-state.ts';
import { titleOf } from './wording.ts';

/** Returns the observations of the checks, together with those that the graph adds. */
export function followDependencies(view: ClusterView, observed: readonly Observation[]): Observation[] {
  const lacking = observed.flatMap((one) => ('reason' in one && one.lacks) || []);
  const followed = [...observed, ...checkCustomResources(view, lacking)].flatMap((one) =>
    'reason' in one ? followFault(view, one) : [one],
  );
  return [...followed, ...followEntrances(view), ...sideEffects(view)];
}

function followFault(view: ClusterView, fault: Fault): Observation[] {
  const object = view.find(fault.object);
  if (fault.lacks) return followWriter(view, fault, fault.lacks);
  if (fault.expires) return [withRenewer(view, fault, fault.expires)];
  if (object?.kind === 'Pod' && fault.confidence) return followServers(view, fault, object as Pod);
  if (object?.kind !== 'Service') return [fault];
  // The workload gets a fault of its own if it is a controller.
  if (fault.reason === 'ScaledToZero' && fault.level === undefined) return [{ ...fault, mayBeSymptom: true }];
  return fault.reason === 'SelectorMatchesNothing' ? followEmptyService(view, fault, object as Service) : [fault];
}

/** The selector may be right: the pods have failed, or their operator has not created them yet. */
function followEmptyService(view: ClusterView, fault: Fault, service: Service): Observation[] {
  const ended = view.selectPods(service.metadata.namespace, { matchLabels: service.spec.selector });
  const symptoms = ended.map((pod) => symptomOf(service, pod));
  const owner = view.ownerOf(service);
  const waitsForOperator = owner && isCustom(owner) && reportedState(owner);
  return [...symptoms, waitsForOperator ? symptomOf(service, owner) : { ...fault, mayBeSymptom: true }];
}

/** An object that an operator writes is never made by hand. */
function followWriter(view: ClusterView, fault: Fault, lacks: ObjectRef): Observation[] {
  const edge = graphOf(view)
    .needs(lacks)
    .find(({ type }) => type === 'writer');
  const writer = edge && view.find(edge.to);
  if (edge === undefined || writer === undefined) return [fault];
  const advice = `Leave the ${lacks.kind} to ${titleOf(writer)}, and compare its settings with the name and the keys`;
  return [
    { object: fault.object, because: lacks, evidence: [fault.cause] },
    symptomAlong(edge),
    {
      ...fault,
      mayBeSymptom: true,
      cause: `${fault.cause} ${titleOf(writer)} should write it.`,
      evidence: [...fault.evidence, ...describeInference(edge)],
      repair: adviceCommands(writer, advice),
    },
  ];
}

/** An operator also renews the objects that it writes, as cert-manager does for a Certificate. */
function withRenewer(view: ClusterView, fault: Fault, expires: ObjectRef): Fault {
  const [edge] = writersOf(view, expires);
  const writer = edge && view.find(edge.to);
  if (writer === undefined) return fault;
  return {
    ...fault,
    preventedBy: refOf(writer),
    cause: `${fault.cause} ${titleOf(writer)} should renew it.`,
    repair: adviceCommands(writer, `Find out why ${titleOf(writer)} has not renewed the ${expires.kind}`),
  };
}

/** A program that fails for no clear reason may lack its server. Only its log confirms that. */
function followServers(view: ClusterView, fault: Fault, pod: Pod): Observation[] {
  if (fault.confidence !== 'unknown' && fault.confidence !== 'possible') return [fault];
  const errors = allContainers(pod.spec).flatMap(({ name }) => failuresIn(replicaLogOf(view, pod, name)));
  const confirmed = [...namedLostServices(view, pod, errors), ...namedLostApis(view, pod, errors)];
  return [
    { ...fault, mayBeSymptom: confirmed.length > 0 },
    ...confirmed.map((edge) => ({ ...symptomAlong(edge), evidence: [fault.cause, ...describeInference(edge)] })),
  ];
}

function namedLostServices(view: ClusterView, pod: Pod, errors: readonly string[]): Dependency[] {
  // The name of a Service, such as db, also occurs in errors that have nothing to do with a connection.
  const words = new Set(errors.filter(isConnectionFailure).flatMap((line) => line.split(/[^\w.-]+|(?<=[a-z])\./)));
  if (words.size === 0) return [];
  return lostServices(view, pod).filter(({ to }) => {
    const address = view.get('Service', to.name, to.namespace)?.spec.clusterIP ?? 'None';
    return words.has(to.name) || (address !== 'None' && words.has(address));
  });
}

function namedLostApis(view: ClusterView, pod: Pod, errors: readonly string[]): Dependency[] {
  return view
    .once('unavailable APIs', () => view.list('APIService').filter(isUnavailable))
    .filter(({ spec }) => errors.at(-1)?.includes(` ${spec?.group}/${spec?.version}`))
    .map((api) => ({ from: refOf(pod), to: refOf(api), type: 'api', evidence: 'its last error names this API' }));
}

/** Returns the edges to Services without a ready pod, except those of the object's own workload. */
function lostServices(view: ClusterView, object: KubeObject): Dependency[] {
  const graph = graphOf(view);
  const isOwn = (service: ObjectRef): boolean => {
    const first = graph.needs(service).find(({ type }) => type === 'selected');
    const server = first && view.find(first.to);
    return server !== undefined && view.topOf(server) === view.topOf(object);
  };
  return graph
    .needs(refOf(object))
    .filter(({ type, to }) => (type === 'address' || type === 'dns') && isServiceDown(view, to) && !isOwn(to));
}

function* followEntrances(view: ClusterView): Iterable<Observation> {
  for (const entrance of [...view.list('Ingress'), ...view.list('Gateway')]) {
    const controller = findController(view, entrance);
    if (controller?.isRunning === false) yield* followController(controller);
  }
}

/** A workload can look healthy while its database is away, or while its manager fails to update it. */
function sideEffects(view: ClusterView): Symptom[] {
  const ofWorkloads = serverKinds
    .flatMap((kind) => view.list(kind))
    .flatMap((workload) => {
      const resource = managerOf(workload)?.resource;
      const manager = resource && view.find(resource);
      const lost = view.podsOf(workload).length > 0 ? lostServices(view, workload).map(symptomAlong) : [];
      return manager && reportedState(manager) ? [...lost, symptomOf(workload, manager)] : lost;
    });
  const ofNamespaces = view
    .list('Namespace')
    .flatMap((namespace) => graphOf(view).needs(refOf(namespace)))
    .filter(({ type }) => type === 'writer')
    .map(symptomAlong);
  return [...ofWorkloads, ...ofNamespaces].map((one) => ({ ...one, isSideEffect: true }));
}
