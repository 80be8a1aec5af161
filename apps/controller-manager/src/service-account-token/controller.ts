import type { KeyObject } from 'node:crypto';
import { secrets, serviceAccounts, type Secret, type ServiceAccount } from '@wherry/api';
import { keyOf } from '@wherry/client';
import { signJwt } from '@wherry/pki/jwt';
import { changeInput, objectInput, type Controller } from '../runner/controller.ts';
import type { Plan } from '../runner/plan.ts';

interface TokenView {
  readonly secret: Secret;
  readonly account: ServiceAccount | undefined;
  /** A new token, if the Secret has none and its service account exists. */
  readonly token: string | undefined;
  /** The CA certificate in PEM format. */
  readonly rootCa: string | undefined;
}

const type = 'kubernetes.io/service-account-token';
const nameAnnotation = 'kubernetes.io/service-account.name';
const uidAnnotation = 'kubernetes.io/service-account.uid';
const claim = 'kubernetes.io/serviceaccount';

/**
 * Writes tokens to Secrets of the type kubernetes.io/service-account-token. Deletes the Secrets of deleted service
 * accounts.
 */
export function serviceAccountTokenController(
  signingKey: KeyObject,
  rootCa: string | undefined,
  workers: number,
): Controller<TokenView> {
  return {
    name: 'serviceaccount-token-controller',
    component: 'serviceaccount-token-controller',
    workers,
    inputs: [
      objectInput(secrets, (secret) => (secret.type === type ? [keyOf(secret)] : [])),
      changeInput(serviceAccounts, (old, account, cache) => {
        const { namespace, name } = (account ?? old)!.metadata;
        // Only the creation and deletion of service accounts matter.
        if (old !== undefined && account !== undefined && old.metadata.uid === account.metadata.uid) return [];
        return cache
          .list(secrets)
          .filter(
            (secret) => secret.type === type && secret.metadata.namespace === namespace && accountName(secret) === name,
          )
          .map(keyOf);
      }),
    ],
    outputs: { secrets: ['update', 'delete'] },
    async view(key, { cache }) {
      const secret = cache.get(secrets, key);
      if (secret?.type !== type || secret.metadata.deletionTimestamp !== undefined) return undefined;
      const account = cache.get(serviceAccounts, `${secret.metadata.namespace ?? ''}/${accountName(secret)}`);
      const needsToken = account !== undefined && (secret.data?.['token'] ?? '') === '';
      return {
        secret,
        account,
        token: needsToken ? await legacyToken(signingKey, secret, account) : undefined,
        rootCa,
      };
    },
    reconcile: reconcileToken,
  };
}

function reconcileToken({ secret, account, token, rootCa }: TokenView): Plan {
  const { namespace = '', name, uid, annotations = {} } = secret.metadata;
  const owner = accountName(secret);
  if (owner === '') return {};
  const remove = { resource: 'secrets', namespace, name, uid };
  if (account === undefined) {
    const verify = { resource: 'serviceaccounts', namespace, name: owner, state: 'absent' } as const;
    return { delete: [{ ...remove, verify }] };
  }
  const accountUid = account.metadata.uid ?? '';
  // The Secret belongs to a deleted service account with the same name.
  if ((annotations[uidAnnotation] ?? '') !== '' && annotations[uidAnnotation] !== accountUid)
    return { delete: [remove] };
  const data = { ...secret.data };
  const base64 = (text: string) => Buffer.from(text).toString('base64');
  if (rootCa !== undefined) data['ca.crt'] = base64(rootCa);
  if ((data['namespace'] ?? '') === '') data['namespace'] = base64(namespace);
  if (token !== undefined) data['token'] = base64(token);
  const known = secret.data ?? {};
  const same =
    annotations[uidAnnotation] === accountUid && Object.entries(data).every(([key, value]) => known[key] === value);
  if (same) return {};
  const metadata = { ...secret.metadata, annotations: { ...annotations, [uidAnnotation]: accountUid } };
  const object: Secret = { ...secret, metadata, data };
  return { update: [{ resource: 'secrets', object }] };
}

/** Creates a token without expiration and audience. It is valid as long as the Secret contains it. */
function legacyToken(key: KeyObject, secret: Secret, account: ServiceAccount): Promise<string> {
  const { namespace = '', name, uid = '' } = account.metadata;
  return signJwt(key, {
    iss: 'kubernetes/serviceaccount',
    [`${claim}/namespace`]: namespace,
    [`${claim}/secret.name`]: secret.metadata.name,
    [`${claim}/service-account.name`]: name,
    [`${claim}/service-account.uid`]: uid,
    sub: `system:serviceaccount:${namespace}:${name}`,
  });
}

function accountName({ metadata }: Secret): string {
  return metadata.annotations?.[nameAnnotation] ?? '';
}
