import type { Ingress } from '@wherry/api';
import { coversHost, hostsOf, secretsByHost } from '@wherry/api/ingress-certificates';
import type { ClusterView } from '../cluster-view.ts';
import { faultOf, type Fault } from '../finding.ts';
import { certificateCommands, note } from '../repairs/commands.ts';
import type { CertificateFacts } from '../snapshot.ts';
import { listNames, titleOf } from '../wording.ts';
import { isNearEnd, secretNamesOf } from './ingress-facts.ts';

interface ExpiringUse {
  readonly ingress: Ingress;
  readonly host: string;
  readonly secretName: string;
  readonly notAfter: string;
}

/** Each name is compared with all others of its certificate. */
const maxNames = 100;

/** Checks the certificates in the Secrets that an Ingress names. */
export function* checkSecretContents(view: ClusterView, ingress: Ingress): Iterable<Fault> {
  const { nowMs } = view.snapshot;
  const { namespace } = ingress.metadata;
  const certificates = secretNamesOf(ingress).map((name) => factsOf(view, ingress, name));
  // A controller chooses among all certificates of the Ingress, so each of them must be known.
  if (!certificates.every((one) => one !== undefined)) return;
  for (const [host, { secretName = '', hosts = [] }] of tlsEntriesByHost(view, ingress)) {
    if (certificates.some((one) => defectOf(one, host, nowMs) === undefined)) continue;
    const facts = factsOf(view, ingress, secretName);
    if (facts === undefined) continue;
    // If spec.tls does not list the host, it may be meant for plain HTTP.
    const isDoubtful = hosts.length === 0 && facts !== 'invalid' && !facts.names.some((name) => coversHost(name, host));
    yield faultOf(ingress, {
      level: isDoubtful ? 'note' : undefined,
      reason: 'InvalidCertificate',
      part: secretName,
      lacks: { kind: 'Secret', name: secretName, namespace },
      cause: `${titleOf(ingress)} has no valid certificate for ${host}, because the Secret ${secretName} ${defectOf(facts, host, nowMs)}.`,
      evidence: ['Its spec.tls names the Secret.'],
      repair: overwriteCommands(ingress, secretName),
    });
  }
}

/** Checks for valid certificates near their end. All Ingresses that use one Secret get the same cause. */
export function* checkExpiringSecrets(view: ClusterView): Iterable<Fault> {
  const uses = view.list('Ingress').flatMap((ingress) => [...findExpiring(view, ingress)]);
  for (const [key, ofSecret] of Map.groupBy(uses, (one) => `${one.ingress.metadata.namespace}/${one.secretName}`)) {
    const hosts = listNames([...new Set(ofSecret.map(({ host }) => host))].toSorted());
    for (const { ingress, secretName, notAfter } of ofSecret) {
      yield faultOf(ingress, {
        level: 'upcoming',
        reason: 'CertificateExpiresSoon',
        expires: { kind: 'Secret', name: secretName, namespace: ingress.metadata.namespace },
        cause: `The certificate for ${hosts} in the Secret ${key} expires at ${notAfter}.`,
        evidence: ['The certificate is still valid, but the usual time for its renewal has passed.'],
        repair: overwriteCommands(ingress, secretName),
      });
    }
  }
}

function* findExpiring(view: ClusterView, ingress: Ingress): Iterable<ExpiringUse> {
  const { nowMs } = view.snapshot;
  const secretNames = secretNamesOf(ingress);
  for (const host of tlsEntriesByHost(view, ingress).keys()) {
    const valid = secretNames.flatMap((secretName) => {
      const facts = factsOf(view, ingress, secretName);
      if (facts === undefined || facts === 'invalid' || defectOf(facts, host, nowMs) !== undefined) return [];
      return { secretName, ...facts };
    });
    if (!valid.every((one) => isNearEnd(nowMs, one))) continue;
    for (const { secretName, notAfter } of valid) yield { ingress, host, secretName, notAfter };
  }
}

/** An Ingress without hosts in its rules serves all names of its certificates. */
function tlsEntriesByHost(view: ClusterView, ingress: Ingress): ReturnType<typeof secretsByHost> {
  if (hostsOf(ingress).length > 0) return secretsByHost(ingress);
  return new Map(
    secretNamesOf(ingress).flatMap((secretName) => {
      const facts = factsOf(view, ingress, secretName);
      const names = facts === undefined || facts === 'invalid' ? [] : facts.names.slice(0, maxNames);
      return names.map((name) => [name, { secretName }] as const);
    }),
  );
}

function factsOf(view: ClusterView, { metadata }: Ingress, secretName: string): CertificateFacts | undefined {
  return view.snapshot.ingresses?.certificates?.get(`${metadata.namespace}/${secretName}`);
}

function overwriteCommands(ingress: Ingress, secretName: string): string {
  const create = certificateCommands(ingress, secretName, ingress.metadata.namespace);
  return [
    note(
      'If a program such as cert-manager writes the Secret, check that program. Otherwise overwrite its certificate and key:',
    ),
    `${create} --dry-run=client -o yaml | kubectl apply --server-side --force-conflicts -f -`,
  ].join('\n');
}

function defectOf(facts: CertificateFacts, host: string, nowMs: number): string | undefined {
  if (facts === 'invalid') return 'has no certificate in tls.crt';
  const { names, notBefore, notAfter } = facts;
  if (names.length === 0) return 'has one without DNS names in subjectAltName';
  if (!names.some((name) => coversHost(name, host))) return `has one for ${listNames(names)}`;
  if (nowMs > Date.parse(notAfter)) return `has one that expired at ${notAfter}`;
  return nowMs < Date.parse(notBefore) ? `has one that is not valid before ${notBefore}` : undefined;
}
