import { setTimeout as sleep } from 'node:timers/promises';
import type { Container, EphemeralContainer, Pod, ServiceAccount, Volume } from '@wherry/api';
import { forbidden, type StatusError } from '@wherry/apimachinery';
import { generateName } from '@wherry/basics';
import { findCachedObject, type Registry } from '../../registry/registry.ts';
import type { AdmissionPlugin, AdmissionRequest } from '../plugin.ts';

const mirror = 'kubernetes.io/config.mirror';
const enforce = 'kubernetes.io/enforce-mountable-secrets';
const volumePrefix = 'kube-api-access-';
const tokenMountPath = '/var/run/secrets/kubernetes.io/serviceaccount';
/**
 * Lifetime of the tokens that are mounted into pods: one hour and 7 seconds, as in upstream. The TokenRequest handler
 * recognizes these tokens by this unusual lifetime, and may extend it.
 */
const tokenSeconds = 3_607;
/** Number of attempts to find the service account `default`. A controller creates it shortly after the namespace. */
const attempts = 10;
const retryMs = 150;

/**
 * Sets the service account of a pod, and adds its image pull secrets. Mounts a token for the account unless
 * automountServiceAccountToken is false.
 */
export const serviceAccount: AdmissionPlugin = {
  name: 'ServiceAccount',
  concerns: ['/pods'],
  async mutate(request, registry) {
    if (!isPod(request) || request.operation !== 'CREATE' || request.subresource !== '') return;
    const pod = request.object as Pod;
    const { spec } = pod;
    if (isMirror(pod)) return checkMirror(request, pod);
    const name = spec.serviceAccountName || spec.serviceAccount || 'default';
    spec.serviceAccountName = name;
    spec.serviceAccount = name;
    const account = await findAccount(request, registry, name);
    if (spec.automountServiceAccountToken ?? account.automountServiceAccountToken ?? true) mountToken(spec);
    const secrets = account.imagePullSecrets ?? [];
    if (secrets.length > 0 && (spec.imagePullSecrets?.length ?? 0) === 0) {
      spec.imagePullSecrets = secrets.map((secret) => ({ ...secret }));
    }
  },
  async validate(request, registry) {
    if (!isPod(request)) return;
    const pod = request.object as Pod;
    const { operation, subresource } = request;
    if (operation === 'CREATE' && subresource === '') {
      if (isMirror(pod)) return checkMirror(request, pod);
      const account = await findAccount(request, registry, pod.spec.serviceAccountName ?? '');
      const secret = isEnforced(account) ? referenceError(pod, account) : undefined;
      if (secret !== undefined) throw refuse(request, secret);
    } else if (operation === 'UPDATE' && subresource === 'ephemeralcontainers') {
      const account = await findAccount(request, registry, pod.spec.serviceAccountName ?? '');
      const why = isEnforced(account)
        ? containerError('ephemeral container', pod.spec.ephemeralContainers, account)
        : undefined;
      if (why !== undefined) throw refuse(request, why);
    }
  },
};

function isPod({ served, object }: AdmissionRequest): boolean {
  return served.resource.group === '' && served.resource.plural === 'pods' && object !== undefined;
}

/**
 * Returns true for mirror pods, which represent the static pods of a kubelet. Static pods run without the API, so they
 * cannot use service accounts or Secrets.
 */
function isMirror({ metadata }: Pod): boolean {
  return metadata.annotations !== undefined && Object.hasOwn(metadata.annotations, mirror);
}

function refuse({ object, name }: AdmissionRequest, why: string): StatusError {
  return forbidden({ group: '', resource: 'pods' }, object?.metadata.name ?? name, why);
}

async function findAccount(request: AdmissionRequest, registry: Registry, name: string): Promise<ServiceAccount> {
  const { namespace } = request;
  if (name === '') {
    throw refuse(request, `no service account specified for pod ${namespace}/${request.object?.metadata.name ?? ''}`);
  }
  for (let attempt = 1; ; attempt++) {
    const found = findCachedObject(registry, '/v1/serviceaccounts', `${namespace}/${name}`) as
      | ServiceAccount
      | undefined;
    if (found !== undefined) return found;
    if (name !== 'default' || attempt === attempts) {
      const why = `error looking up service account ${namespace}/${name}: serviceaccount ${JSON.stringify(name)} not found`;
      throw refuse(request, why);
    }
    await sleep(retryMs);
  }
}

function mountToken(spec: Pod['spec']): void {
  const known = spec.volumes?.find(({ name }) => name.startsWith(volumePrefix))?.name;
  const name = known ?? generateName(volumePrefix);
  let needed = false;
  for (const container of [...(spec.initContainers ?? []), ...spec.containers]) {
    // A container can mount its own credentials at this path.
    if (container.volumeMounts?.some(({ mountPath }) => mountPath === tokenMountPath)) continue;
    container.volumeMounts = [...(container.volumeMounts ?? []), { name, readOnly: true, mountPath: tokenMountPath }];
    needed = true;
  }
  if (needed && known === undefined) spec.volumes = [...(spec.volumes ?? []), tokenVolume(name)];
}

function tokenVolume(name: string): Volume {
  return {
    name,
    projected: {
      sources: [
        { serviceAccountToken: { expirationSeconds: tokenSeconds, path: 'token' } },
        { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
        {
          downwardAPI: {
            items: [{ path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } }],
          },
        },
      ],
      defaultMode: 0o644,
    },
  };
}

function checkMirror(request: AdmissionRequest, pod: Pod): void {
  const why = mirrorError(pod);
  if (why !== undefined) throw refuse(request, why);
}

function mirrorError(pod: Pod): string | undefined {
  const { spec } = pod;
  if ((spec.serviceAccountName ?? '') !== '') return 'a mirror pod may not reference service accounts';
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  const ofContainers = containers.some((container) => secretsOf(container).length > 0);
  const ofVolumes = (spec.volumes ?? []).some(
    ({ secret, projected }) =>
      secret !== undefined || projected?.sources?.some((source) => source.secret !== undefined),
  );
  if (ofContainers || ofVolumes || (spec.imagePullSecrets?.length ?? 0) > 0)
    return 'a mirror pod may not reference secrets';
  const hasToken = (spec.volumes ?? []).some(({ projected }) =>
    projected?.sources?.some((source) => source.serviceAccountToken !== undefined),
  );
  return hasToken ? 'a mirror pod may not use ServiceAccountToken volume projections' : undefined;
}

function isEnforced({ metadata }: ServiceAccount): boolean {
  return ['1', 't', 'T', 'true', 'TRUE', 'True'].includes(metadata.annotations?.[enforce] ?? '');
}

/**
 * Returns an error for a Secret that the service account does not list. Only called for accounts with the annotation
 * kubernetes.io/enforce-mountable-secrets.
 */
function referenceError({ spec }: Pod, account: ServiceAccount): string | undefined {
  const allowed = new Set((account.secrets ?? []).map(({ name }) => name));
  const { name: accountName } = account.metadata;
  for (const { secret } of spec.volumes ?? []) {
    if (secret === undefined || allowed.has(secret.secretName)) continue;
    return `volume with secret.secretName="${secret.secretName ?? ''}" is not allowed because service account ${accountName} does not reference that secret`;
  }
  const ofContainers =
    containerError('init container', spec.initContainers, account) ??
    containerError('container', spec.containers, account);
  if (ofContainers !== undefined) return ofContainers;
  const pullSecrets = new Set((account.imagePullSecrets ?? []).map(({ name }) => name));
  for (const [index, { name }] of (spec.imagePullSecrets ?? []).entries()) {
    if (pullSecrets.has(name)) continue;
    return `imagePullSecrets[${index}].name="${name ?? ''}" is not allowed because service account ${accountName} does not reference that imagePullSecret`;
  }
  return undefined;
}

type AnyContainer = Container | EphemeralContainer;

function containerError(what: string, containers: readonly AnyContainer[] | undefined, account: ServiceAccount) {
  const allowed = new Set((account.secrets ?? []).map(({ name }) => name));
  for (const container of containers ?? []) {
    for (const { where, name } of secretsOf(container)) {
      if (allowed.has(name)) continue;
      return `${what} ${container.name} with ${where} referencing secret.secretName="${name}" is not allowed because service account ${account.metadata.name} does not reference that secret`;
    }
  }
  return undefined;
}

function secretsOf({ env, envFrom }: AnyContainer): { where: string; name: string }[] {
  const found: { where: string; name: string }[] = [];
  for (const { name, valueFrom } of env ?? []) {
    if (valueFrom?.secretKeyRef) found.push({ where: `envVar ${name}`, name: valueFrom.secretKeyRef.name ?? '' });
  }
  for (const { secretRef } of envFrom ?? []) {
    if (secretRef) found.push({ where: 'envFrom', name: secretRef.name ?? '' });
  }
  return found;
}
