import type { Ingress, IngressBackend } from '@wherry/api';
import { simulatedIngress, unservedClassOf } from '@wherry/api/simulated-ingress';
import type { ClusterView } from '../cluster-view.ts';
import { faultOf, noteOn, symptomOf, type Fault, type Observation } from '../finding.ts';
import {
  certificateCommands,
  commandOn,
  firstPortCommands,
  isObjectName,
  kubectl,
  replaceCommand,
} from '../repairs/commands.ts';
import { hasSimulatedIngress } from '../simulation.ts';
import { listNames, namesOf, similarName, suggestion, titleOf } from '../wording.ts';
import { checkDuplicateRules, checkHostAddresses, checkHostConflicts } from './ingress-hosts.ts';
import { checkOrders } from './ingress-orders.ts';
import { checkExpiringSecrets, checkSecretContents } from './ingress-secrets.ts';

/** A controller for certificates may create the Secret, and a controller without a class may claim the Ingress. */
const setUpMs = 120_000;

export function* checkIngresses(view: ClusterView): Iterable<Observation> {
  yield* checkDuplicateRules(view);
  yield* checkExpiringSecrets(view);
  for (const ingress of view.list('Ingress')) {
    const { defaultBackend, rules = [] } = ingress.spec;
    if (defaultBackend !== undefined) yield* checkBackend(view, ingress, defaultBackend, '/spec/defaultBackend');
    for (const [rule, { http }] of rules.entries()) {
      for (const [path, { backend }] of (http?.paths ?? []).entries())
        yield* checkBackend(view, ingress, backend, `/spec/rules/${rule}/http/paths/${path}/backend`);
    }
    yield* checkClass(view, ingress);
    yield* checkCertificates(view, ingress);
    yield* checkSecretContents(view, ingress);
    yield* checkOrders(view, ingress);
    yield* checkHostConflicts(view, ingress);
    yield* checkHostAddresses(view, ingress);
    yield* checkPasswords(view, ingress);
  }
}

function* checkBackend(
  view: ClusterView,
  ingress: Ingress,
  backend: IngressBackend,
  path: string,
): Iterable<Observation> {
  if (backend.service === undefined) return;
  const { name, port } = backend.service;
  const { namespace } = ingress.metadata;
  if (view.isMissing('Service', name, namespace)) {
    const names = namesOf(view.list('Service', namespace));
    const elsewhere = (view.snapshot.allServices ?? view.list('Service')).find(
      ({ metadata }) => metadata.name === name,
    );
    const hint = elsewhere
      ? ` The namespace ${elsewhere.metadata.namespace} has one, but an Ingress reaches only the Services of its own.`
      : '';
    yield faultOf(ingress, {
      reason: 'MissingService',
      part: name,
      cause: `${titleOf(ingress)} sends requests to the Service ${name}, which does not exist.${suggestion(name, names) || hint}`,
      evidence: [`The Services of the namespace: ${listNames(names) || 'none'}.`],
      repair: replaceCommand(ingress, `${path}/service/name`, similarName(name, names) ?? 'NAME'),
    });
  }
  const service = view.get('Service', name, namespace);
  if (service === undefined || service.spec.type === 'ExternalName') return;
  yield symptomOf(ingress, service);
  const { ports = [] } = service.spec;
  if (ports.some((one) => (port?.name ? one.name === port.name : one.port === port?.number))) return;
  yield faultOf(ingress, {
    reason: 'ServicePort',
    part: name,
    cause: `${titleOf(ingress)} sends requests to port ${port?.name ?? port?.number} of ${titleOf(service)}, which has only ${listNames(ports.map((one) => one.port))}.`,
    evidence: ['An Ingress names the port of the Service, not that of its pods.'],
    repair: ports[0]
      ? replaceCommand(ingress, `${path}/service/port`, { number: ports[0].port })
      : firstPortCommands(service, port?.number),
  });
}

function* checkClass(view: ClusterView, ingress: Ingress): Iterable<Fault> {
  const { ingressClassName: name } = ingress.spec;
  const { annotations, creationTimestamp } = ingress.metadata;
  if (ingress.status?.loadBalancer?.ingress?.length || !view.hasList('IngressClass')) return;
  if (hasSimulatedIngress(view)) return yield* checkSimulatedClass(ingress);
  const isClaimable =
    annotations?.['kubernetes.io/ingress.class'] !== undefined || view.ageMs(creationTimestamp) < setUpMs;
  if (name === undefined ? isClaimable : !view.isMissing('IngressClass', name)) return;
  const classes = namesOf(view.list('IngressClass'));
  const why =
    name === undefined ? 'it has no class.' : `the IngressClass ${name} does not exist.${suggestion(name, classes)}`;
  const patch = JSON.stringify({
    spec: { ingressClassName: similarName(name ?? '', classes) ?? classes[0] ?? 'CLASS' },
  });
  yield faultOf(ingress, {
    reason: 'NoIngressController',
    cause: `No controller serves ${titleOf(ingress)}, because ${why}`,
    evidence: ['The Ingress has no address.', `The IngressClasses of the cluster: ${listNames(classes) || 'none'}.`],
    repair: `${classes.length === 0 ? '# Install an ingress controller. Then:\n' : ''}${commandOn('patch', ingress, '-p', patch)}`,
  });
}

function* checkSimulatedClass(ingress: Ingress): Iterable<Fault> {
  const name = unservedClassOf(ingress);
  if (name === undefined) return;
  const patch = JSON.stringify({ spec: { ingressClassName: simulatedIngress.className } });
  yield faultOf(ingress, {
    reason: 'NoIngressController',
    cause: `No controller serves ${titleOf(ingress)}, because this simulated cluster has none for the class ${name}.`,
    evidence: ['The Ingress has no address.'],
    repair: commandOn('patch', ingress, '-p', patch),
  });
}

function* checkCertificates(view: ClusterView, ingress: Ingress): Iterable<Fault> {
  const { namespace, annotations = {}, creationTimestamp } = ingress.metadata;
  const isManaged = Object.keys(annotations).some((key) => key.startsWith('cert-manager.io/'));
  if (isManaged && view.ageMs(creationTimestamp) < setUpMs) return;
  for (const { secretName: name } of ingress.spec.tls ?? []) {
    if (!name || !view.isMissing('Secret', name, namespace)) continue;
    yield faultOf(ingress, {
      reason: 'MissingSecret',
      lacks: { kind: 'Secret', name, namespace },
      part: name,
      cause: `${titleOf(ingress)} has no certificate, because the Secret ${name} does not exist.${suggestion(name, namesOf(view.list('Secret', namespace)))}`,
      evidence: ['Its spec.tls names the Secret.'],
      repair: certificateCommands(ingress, name, namespace),
    });
  }
}

/** Several controllers read the passwords for basic authentication from the Secret in an annotation. */
function* checkPasswords(view: ClusterView, ingress: Ingress): Iterable<Fault> {
  const { namespace, annotations = {} } = ingress.metadata;
  for (const [key, name] of Object.entries(annotations)) {
    if (!key.endsWith('ingress.kubernetes.io/auth-secret') || !isObjectName(name)) continue;
    if (!view.isMissing('Secret', name, namespace)) continue;
    const repair = kubectl(namespace, 'create', 'secret', 'generic', name, '--from-file=auth=HTPASSWD_FILE');
    yield noteOn(ingress, 'MissingSecret', `names the Secret ${name} in ${key}, but it does not exist`, repair);
  }
}
