import type { Event, Ingress } from '@wherry/api';
import {
  acmeHostsOf,
  certificateNameFor,
  type CertificateStatus,
  coversHost,
  describeFailedOrder,
  ingressCertificates,
  secretsByHost,
} from '@wherry/api/ingress-certificates';
import { type ClusterView, eventTimeMs } from '../cluster-view.ts';
import { type Fault, faultOf } from '../finding.ts';
import { kubectl, note } from '../repairs/commands.ts';
import { sentence, titleOf } from '../wording.ts';
import { isNearEnd } from './ingress-facts.ts';
import { addressFaultOf } from './ingress-hosts.ts';

const { name: deploymentName, namespace: systemNamespace, annotation, failedReason } = ingressCertificates;
const enable = 'wherry addon enable ingress';
/** The time in which the pod that orders certificates should start. */
const startMs = 120_000;
/** Events, and the records of older versions of the add-on, have only the end of a certificate. */
const assumedLifetimeMs = 90 * 86_400_000;

interface Site {
  readonly view: ClusterView;
  readonly ingress: Ingress;
  readonly host: string;
}

/** Checks the certificates that the add-on `ingress` orders by ACME. */
export function* checkOrders(view: ClusterView, ingress: Ingress): Iterable<Fault> {
  const acme = view.snapshot.ingresses?.acme;
  const withSecret = hostsWithSecret(view, ingress.metadata.namespace);
  for (const host of acmeHostsOf(ingress).filter((one) => !withSecret.has(one))) {
    const site = { view, ingress, host };
    if (acme === undefined) yield* checkEvents(site);
    else if (acme.settings === undefined && acme.problem === undefined) yield* checkWithoutAcme(site);
    else yield* checkStatus(site);
  }
}

/** The Ingresses of a namespace share the Secret that one of them names for a host. */
function hostsWithSecret(view: ClusterView, namespace: string | undefined): ReadonlySet<string> {
  const hostsIn = (ingress: Ingress) => [...secretsByHost(ingress).keys()];
  return view.once(
    `hosts with a Secret in ${namespace}`,
    () => new Set(view.list('Ingress', namespace).flatMap(hostsIn)),
  );
}

function* checkStatus(site: Site): Iterable<Fault> {
  const { view, ingress, host } = site;
  const { settings, status } = view.snapshot.ingresses?.acme ?? {};
  const name = certificateNameFor(host, settings ?? {});
  const order: CertificateStatus = status?.certificates.find((one) => one.name === name) ?? { name };
  const obstacle = findObstacle(view);
  const failure = describeFailedOrder(order);
  if (obstacle !== undefined) {
    const { why, repair } = obstacle;
    yield faultOf(ingress, {
      ...describeLack(site, order, why),
      reason: 'CertificatesNotOrdered',
      evidence: [],
      repair,
    });
  } else if (failure !== undefined) {
    yield failedOrder(site, order, [
      `The add-on reports: ${sentence(failure)}`,
      ...(order.retryAt === undefined ? [] : [`The next attempt is at ${order.retryAt}.`]),
      ...(settings?.dns?.domains.includes(name) ? [] : httpChallengeEvidence(site)),
    ]);
  } else if (isOverdue(view, order)) {
    yield faultOf(ingress, {
      ...describeLack(site, order, 'the add-on has not finished the order'),
      reason: 'CertificatesNotOrdered',
      evidence: ['The renewal is overdue, and the add-on reports no error.'],
      repair: `${note('Repeat the order at once:')}\n${enable}`,
    });
  } else if (order.notAfter === undefined) {
    const cause = `${titleOf(ingress)} waits for the certificate for ${name}, which the add-on ingress orders.`;
    yield faultOf(ingress, { level: 'notReady', reason: 'NotReadyYet', part: name, cause, evidence: [], repair: '' });
  }
}

function isOverdue(view: ClusterView, { notBefore, notAfter }: CertificateStatus): boolean {
  if (notAfter === undefined) return false;
  // Without the lifetime, a normal renewal may still be to come.
  return notBefore === undefined ? !isValid(view, notAfter) : isNearEnd(view.snapshot.nowMs, { notBefore, notAfter });
}

/** Returns the reason why no certificate at all is ordered. */
function findObstacle(view: ClusterView): { why: string; repair: string } | undefined {
  const { acme, acmeDeployments } = view.snapshot.ingresses ?? {};
  const subject = `the Deployment ${systemNamespace}/${deploymentName}, which orders certificates,`;
  const target = `deployment/${deploymentName}`;
  if (acme?.problem)
    return {
      why: `the add-on cannot order any: ${acme.problem}`,
      repair: `${note('Remove that cause. Then:')}\n${enable}`,
    };
  if (acmeDeployments === undefined) return undefined;
  const [deployment] = acmeDeployments;
  if (deployment === undefined) return { why: `${subject} does not exist`, repair: enable };
  if (deployment.spec.replicas === 0)
    return { why: `${subject} is scaled to zero`, repair: kubectl(systemNamespace, 'scale', target, '--replicas=1') };
  const available = deployment.status?.conditions?.find(({ type }) => type === 'Available');
  const since = available?.lastTransitionTime ?? deployment.metadata.creationTimestamp;
  if (deployment.status?.readyReplicas || view.ageMs(since) < startMs) return undefined;
  return { why: `${subject} has no ready pod`, repair: `wherry why ${target} -n ${systemNamespace}` };
}

/** Users of one namespace cannot read the status of orders, but only the events of their Ingresses. */
function* checkEvents(site: Site): Iterable<Fault> {
  const { view, ingress, host } = site;
  const nameIn = ({ message = '' }: Event): string => /certificate for ([^\s:]+)/.exec(message)?.[1] ?? '';
  const isAboutHost = (event: Event): boolean => coversHost(nameIn(event), host);
  const failure = view.lastEvent(ingress, failedReason, isAboutHost);
  if (failure === undefined) return;
  const issued = view.snapshot.ingresses?.issued ?? [];
  if (issued.some((event) => isAboutHost(event) && eventTimeMs(event) >= eventTimeMs(failure))) return;
  const notAfter = /^the certificate for \S+ is valid until (\S+),/.exec(failure.message ?? '')?.[1];
  yield failedOrder(site, { name: nameIn(failure), notAfter }, [`Event: ${failure.message}`, ...addressEvidence(site)]);
}

function* checkWithoutAcme({ view, ingress, host }: Site): Iterable<Fault> {
  const { annotations = {} } = ingress.metadata;
  const isAddOn = view.get('IngressClass', 'traefik')?.metadata.labels?.['wherry.io/add-on'] === 'ingress';
  const asksForHttps =
    ingress.spec.tls?.some(({ hosts = [host] }) => hosts.some((name) => coversHost(name, host))) ||
    annotations['traefik.ingress.kubernetes.io/router.tls'] === 'true' ||
    'traefik.ingress.kubernetes.io/router.tls.certresolver' in annotations;
  if (!isAddOn || !asksForHttps) return;
  yield faultOf(ingress, {
    level: 'note',
    reason: 'HttpsNotSetUp',
    cause: `${titleOf(ingress)} asks for HTTPS for ${host}, but names no Secret, and the add-on ingress orders no certificates.`,
    evidence: ['Traefik uses a self-signed certificate, unless a TLSStore or another Ingress has one for this host.'],
    repair: `${enable} --acme-email=ADDRESS`,
  });
}

function failedOrder(site: Site, order: CertificateStatus, evidence: readonly string[]): Fault {
  return faultOf(site.ingress, {
    ...describeLack(site, order, 'the order failed'),
    reason: 'CertificateFailed',
    part: site.host,
    evidence: [...evidence, `An Ingress that needs no certificate can have the annotation ${annotation}=false.`],
    repair: `${note('Remove the cause. An administrator can then repeat the order at once:')}\n${enable}`,
  });
}

/** A site works until its certificate expires, so a missing renewal is only a note until the end is near. */
function describeLack(
  { view, ingress, host }: Site,
  { name, notBefore, notAfter }: CertificateStatus,
  why: string,
): Pick<Fault, 'level' | 'cause'> {
  const because = `because ${sentence(why)}`;
  if (notAfter === undefined) return { cause: `${titleOf(ingress)} has no certificate for ${host}, ${because}` };
  const subject = `The certificate of ${titleOf(ingress)} for ${host}`;
  if (!isValid(view, notAfter)) return { cause: `${subject} expired at ${notAfter}, ${because}` };
  const end = `expires at ${notAfter} and is not renewed, ${because}`;
  const start = notBefore ?? new Date(Date.parse(notAfter) - assumedLifetimeMs).toISOString();
  if (!isNearEnd(view.snapshot.nowMs, { notBefore: start, notAfter }))
    return { level: 'note', cause: `${subject} ${end}` };
  // The cause names no Ingress, so that those with one wildcard share a finding.
  return { level: 'upcoming', cause: `The ACME certificate for ${name} ${end}` };
}

function httpChallengeEvidence(site: Site): string[] {
  if (site.host.startsWith('*')) return [];
  return [`For HTTP-01, the authority must reach this cluster at port 80 of ${site.host}.`, ...addressEvidence(site)];
}

function addressEvidence({ view, ingress, host }: Site): string[] {
  const fault = addressFaultOf(view, ingress, host);
  return fault === undefined ? [] : [[fault.cause, ...fault.evidence].join(' ')];
}

function isValid(view: ClusterView, notAfter: string | undefined): boolean {
  return notAfter !== undefined && view.snapshot.nowMs <= Date.parse(notAfter);
}
