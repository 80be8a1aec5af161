import type { KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from '../cluster-view.ts';
import { faultOf, keyOf, refOf, type Fault } from '../finding.ts';
import {
  certificatesOf,
  currentConditions,
  describeCondition,
  failedCondition,
  gatewayGroup,
  type Gateway,
  type Listener,
} from '../gateway-api.ts';
import {
  adviceCommands,
  certificateCommands,
  createCommand,
  editCommands,
  kubectl,
  note,
  replaceCommand,
} from '../repairs/commands.ts';
import { hasSimulatedIngress } from '../simulation.ts';
import { listNames, namesOf, sentence, similarName, suggestion, titleOf } from '../wording.ts';

/** A controller may still be starting, or be waiting for an address or a certificate. */
export const setUpMs = 120_000;

export function* checkGateways(view: ClusterView): Iterable<Fault> {
  for (const gateway of view.list('Gateway')) yield* faultsOfGateway(view, gateway);
}

/** Returns the faults of a Gateway. The `part` of a fault that concerns only one listener is the listener's name. */
export function faultsOfGateway(view: ClusterView, gateway: Gateway): readonly Fault[] {
  return view.once(keyOf(refOf(gateway)), () => {
    if (gateway.metadata.deletionTimestamp !== undefined) return [];
    const ofClass = checkClass(view, gateway);
    if (ofClass !== undefined) return [ofClass];
    const ofListeners = gateway.spec.listeners.flatMap((listener) => checkListener(view, gateway, listener) ?? []);
    return ofListeners.length > 0 ? ofListeners : [...checkStatus(view, gateway)];
  });
}

/** Reports a reference into another namespace that no ReferenceGrant of that namespace allows. */
export function checkGrant(
  view: ClusterView,
  from: KubeObject,
  { kind, name, namespace }: { readonly kind: string; readonly name: string; readonly namespace: string },
): Fault | undefined {
  const own = from.metadata.namespace;
  if (namespace === own || !view.hasList('ReferenceGrant', namespace)) return undefined;
  const grants = view.list('ReferenceGrant', namespace);
  const isGranted = grants.some(
    ({ spec }) =>
      spec.from.some((one) => one.group === gatewayGroup && one.kind === from.kind && one.namespace === own) &&
      spec.to.some((one) => one.group === '' && one.kind === kind && (one.name ?? name) === name),
  );
  if (isGranted) return undefined;
  return faultOf(from, {
    reason: 'MissingReferenceGrant',
    part: `${namespace}/${name}`,
    cause: `${titleOf(from)} may not use the ${kind} ${name} in the namespace ${namespace}, because no ReferenceGrant there allows it.`,
    evidence: [`The ReferenceGrants of the namespace ${namespace}: ${listNames(namesOf(grants)) || 'none'}.`],
    repair: createCommand({
      apiVersion: `${gatewayGroup}/v1beta1`,
      kind: 'ReferenceGrant',
      metadata: { generateName: `from-${own}-`, namespace },
      spec: { from: [{ group: gatewayGroup, kind: from.kind, namespace: own }], to: [{ group: '', kind, name }] },
    }),
  });
}

function checkClass(view: ClusterView, gateway: Gateway): Fault | undefined {
  const { gatewayClassName: name } = gateway.spec;
  const reason = 'NoGatewayController';
  const subject = `No controller serves ${titleOf(gateway)}, because`;
  // A controller on the user's machine may have accepted the class.
  const hasController = view.get('GatewayClass', name)?.status?.conditions?.some(({ status }) => status !== 'Unknown');
  if (hasSimulatedIngress(view) && !hasController) {
    return faultOf(gateway, {
      reason,
      cause: `${subject} this simulated cluster has none for Gateway API.`,
      evidence: ['Its pods run no real programs, so a controller that you install has no effect.'],
      repair: note('Use an Ingress, or start a real cluster with wherry up'),
    });
  }
  if (view.isMissing('GatewayClass', name)) {
    const classes = namesOf(view.list('GatewayClass'));
    const patch = replaceCommand(
      gateway,
      '/spec/gatewayClassName',
      similarName(name, classes) ?? classes[0] ?? 'CLASS',
    );
    return faultOf(gateway, {
      reason,
      cause: `${subject} the GatewayClass ${name} does not exist.${suggestion(name, classes)}`,
      evidence: [`The GatewayClasses of the cluster: ${listNames(classes) || 'none'}.`],
      repair: `${classes.length === 0 ? '# Install a controller for Gateway API. Then:\n' : ''}${patch}`,
    });
  }
  const found = view.get('GatewayClass', name);
  if (found === undefined) return undefined;
  const accepted = found.status?.conditions?.find(({ type, status }) => type === 'Accepted' && status !== 'Unknown');
  if (accepted === undefined ? view.ageMs(found.metadata.creationTimestamp) < setUpMs : accepted.status === 'True')
    return undefined;
  const { controllerName } = found.spec;
  const why =
    accepted === undefined
      ? `has not accepted ${titleOf(found)}. It is probably not running.`
      : `has refused ${titleOf(found)}: ${sentence(accepted.message)}`;
  return faultOf(gateway, {
    reason,
    cause: `${subject} the controller ${controllerName} ${why}`,
    evidence: [`The condition Accepted of the class is ${accepted?.status ?? 'Unknown'}.`],
    repair: `# Start or repair the controller, or use another class:\n${replaceCommand(gateway, '/spec/gatewayClassName', 'CLASS')}`,
  });
}

function checkListener(view: ClusterView, gateway: Gateway, listener: Listener): Fault | undefined {
  const { annotations = {}, creationTimestamp } = gateway.metadata;
  const { name: part } = listener;
  const isNew = view.ageMs(creationTimestamp) < setUpMs;
  if (isNew && listener.tls && Object.keys(annotations).some((key) => key.startsWith('cert-manager.io/')))
    return undefined;
  for (const { name, namespace } of certificatesOf(gateway, listener)) {
    const forbidden = checkGrant(view, gateway, { kind: 'Secret', name, namespace });
    if (forbidden !== undefined) return { ...forbidden, part };
    if (!view.isMissing('Secret', name, namespace)) continue;
    return faultOf(gateway, {
      reason: 'MissingSecret',
      lacks: { kind: 'Secret', name, namespace },
      part,
      cause: `The listener ${part} of ${titleOf(gateway)} has no certificate, because the Secret ${name} does not exist.${suggestion(name, namesOf(view.list('Secret', namespace)))}`,
      evidence: ['Its tls.certificateRefs names the Secret.'],
      repair: certificateCommands(gateway, name, namespace),
    });
  }
  const { conditions } = gateway.status?.listeners?.find(({ name }) => name === part) ?? {};
  const failed = failedCondition(currentConditions(gateway, conditions));
  if (failed === undefined || (isNew && failed.type === 'Programmed')) return undefined;
  const { controllerName } = view.get('GatewayClass', gateway.spec.gatewayClassName)?.spec ?? {};
  const isTraefikPort = failed.reason === 'PortUnavailable' && controllerName === 'traefik.io/gateway-controller';
  const change = isTraefikPort ? 'use a port of the Traefik pod, usually 8000 or 8443' : `correct the listener ${part}`;
  return faultOf(gateway, {
    reason: 'ListenerRefused',
    part,
    cause: `The listener ${part} of ${titleOf(gateway)} does not work. Its controller reports: ${sentence(failed.message || failed.reason)}`,
    evidence: [describeCondition(failed)],
    repair: editCommands(gateway, change),
  });
}

function* checkStatus(view: ClusterView, gateway: Gateway): Iterable<Fault> {
  const { conditions = [] } = gateway.status ?? {};
  const failed = failedCondition(currentConditions(gateway, conditions));
  if (view.ageMs(gateway.metadata.creationTimestamp) < setUpMs && failed?.type !== 'Accepted') return;
  if (failed !== undefined) {
    yield faultOf(gateway, {
      reason: 'GatewayRefused',
      cause: `${titleOf(gateway)} does not work. Its controller reports: ${sentence(failed.message || failed.reason)}`,
      evidence: [describeCondition(failed)],
      repair: adviceCommands(gateway, 'Correct the problem that the controller reports'),
    });
  } else if (conditions.every(({ status }) => status === 'Unknown')) {
    yield faultOf(gateway, {
      reason: 'NoGatewayController',
      cause: `No controller serves ${titleOf(gateway)}. The controller of the class ${gateway.spec.gatewayClassName} is probably not running.`,
      evidence: ['No controller has written a condition.'],
      repair: `# Find the pod of the controller, and read its log:\n${kubectl(undefined, 'get', 'pods', '--all-namespaces')}`,
    });
  }
}
