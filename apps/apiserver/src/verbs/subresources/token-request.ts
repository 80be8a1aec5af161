import { randomUUID } from 'node:crypto';
import { splitApiVersion, TokenRequest, type BoundObjectReference, type Pod } from '@wherry/api';
import { dropDisabledFields } from '@wherry/api/defaults';
import {
  badRequest,
  conflict,
  fieldInvalid,
  invalid,
  noSuchPath,
  notFound,
  type FieldError,
  type KubeObject,
} from '@wherry/apimachinery';
import { signJwt } from '@wherry/pki/jwt';
import { serviceAccountClaims, type TokenBinding } from '../../access/authentication/service-account-claims.ts';
import { mutate, validate } from '../../admission/chain.ts';
import type { ServerRegistry } from '../../admission/plugin.ts';
import { parseBody } from '../../encoding/body.ts';
import { groupResource, formatMetaTime } from '../../registry/object-meta.ts';
import { findCachedObject } from '../../registry/registry.ts';
import { cacheKey, servedObject, type Served } from '../../registry/served.ts';
import { jsonAnswer, type Answer, type RequestContext } from '../../request/context.ts';
import { decodeAs } from '../decode-object.ts';
import { admissionRequestFor } from './admission-request.ts';

const kind = { group: 'authentication.k8s.io', kind: 'TokenRequest' };
const defaultSeconds = 3_600;
const minSeconds = 600;
const maxSeconds = 2 ** 32;
/** The expiration that kubelets request for the tokens of pods. The apiserver recognizes these tokens by it. */
const podTokenSeconds = 3_607;
const extendedSeconds = 365 * 24 * 3_600;

/**
 * POST serviceaccounts/NAME/token: creates a token for the account. It becomes invalid when the object that it is bound
 * to is deleted.
 */
export async function createTokenRequest(
  context: RequestContext,
  registry: ServerRegistry,
  served: Served,
): Promise<Answer> {
  const { serviceAccounts: keys, audiences } = registry.authenticator.options;
  const { namespace, name } = context.info;
  if (keys?.signingKey === undefined) throw noSuchPath();
  const { value } = await parseBody(context, TokenRequest);
  const apiVersion = 'authentication.k8s.io/v1';
  const request = decodeAs(context, TokenRequest, { kind: kind.kind, apiVersion }, value) as unknown as TokenRequest;
  request.metadata ??= { name: '' };
  request.spec ??= {};
  const { metadata, spec } = request;
  spec.expirationSeconds ??= defaultSeconds;
  const admission = admissionRequestFor(context, served, 'token', request, TokenRequest);
  await mutate(registry, admission);
  context.warnings.push(...dropDisabledFields(TokenRequest, request));
  checkNames(request, namespace, name);
  const entry = served.cache.get(cacheKey(served, namespace, name));
  if (entry === undefined) throw notFound(groupResource(served), name);
  if (spec.audiences === undefined || spec.audiences.length === 0) spec.audiences = [...audiences];
  metadata.name = name;
  metadata.namespace = namespace;
  metadata.creationTimestamp = formatMetaTime(context.now);
  delete request.status;
  const errors = validateTokenRequest(request);
  if (errors.length > 0) throw invalid(kind, '', errors);
  await validate(registry, admission);
  const binding = bindingOf(registry, spec.boundObjectRef, namespace, name);
  const limit = keys.maxExpirationSeconds;
  if (limit > 0 && spec.expirationSeconds > limit) {
    context.warnings.push(`requested expiration of ${spec.expirationSeconds} seconds shortened to ${limit} seconds`);
    spec.expirationSeconds = limit;
  }
  const asked = spec.expirationSeconds;
  const isForUs = spec.audiences.every((audience) => audiences.includes(audience));
  const extended = keys.extendExpiration && binding.pod !== undefined && asked === podTokenSeconds && isForUs;
  const claims = serviceAccountClaims(servedObject(served, entry), binding, {
    issuer: keys.issuers[0]!,
    audiences: spec.audiences,
    expirationSeconds: extended ? extendedSeconds : asked,
    warnAfterSeconds: extended ? asked : undefined,
    id: randomUUID(),
    now: context.now.getTime(),
  });
  request.status = {
    token: await signJwt(keys.signingKey, { ...claims }),
    expirationTimestamp: formatMetaTime(new Date(context.now.getTime() + asked * 1_000)),
  };
  return jsonAnswer(201, request);
}

function checkNames({ metadata }: TokenRequest, namespace: string, name: string): void {
  const refuse = (field: string, value: string) =>
    invalid(kind, name, [
      fieldInvalid(`metadata.${field}`, value, `must match the service account ${field} if specified`),
    ]);
  if ((metadata.name ?? '') !== '' && metadata.name !== name) throw refuse('name', metadata.name);
  if ((metadata.namespace ?? '') !== '' && metadata.namespace !== namespace) {
    throw refuse('namespace', metadata.namespace ?? '');
  }
}

function validateTokenRequest({ spec }: TokenRequest): FieldError[] {
  const field = 'spec.expirationSeconds';
  const seconds = spec.expirationSeconds ?? 0;
  if (seconds < minSeconds) return [fieldInvalid(field, seconds, 'may not specify a duration less than 10 minutes')];
  if (seconds > maxSeconds)
    return [fieldInvalid(field, seconds, 'may not specify a duration larger than 2^32 seconds')];
  return [];
}

function bindingOf(
  registry: ServerRegistry,
  reference: BoundObjectReference | undefined,
  namespace: string,
  account: string,
): TokenBinding {
  if (reference === undefined) return {};
  const { apiVersion = '', kind: refKind = '', name = '', uid = '' } = reference;
  const { group, version } = splitApiVersion(apiVersion);
  const find = (plural: string, key: string): KubeObject => {
    const found = findCachedObject(registry, `/v1/${plural}`, key);
    if (found === undefined) throw notFound({ group: '', resource: plural }, name);
    return found;
  };
  const checked = (object: KubeObject): KubeObject => {
    if (uid === '' || uid === object.metadata.uid) return object;
    const why = `the UID in the bound object reference (${uid}) does not match the UID in record. The object might have been deleted and then recreated`;
    throw conflict({ group, resource: refKind }, name, why);
  };
  if (group === '' && refKind === 'Pod') {
    const pod = find('pods', `${namespace}/${name}`) as Pod;
    if (pod.spec.serviceAccountName !== account) {
      throw badRequest(
        `cannot bind token for serviceaccount ${JSON.stringify(account)} to pod running with different serviceaccount name.`,
      );
    }
    const { nodeName = '' } = pod.spec;
    // The token contains the name of the node even if the node does not exist.
    const node =
      nodeName === ''
        ? undefined
        : (findCachedObject(registry, '/v1/nodes', nodeName) ?? { metadata: { name: nodeName } });
    return { pod: checked(pod), node };
  }
  if (group === '' && refKind === 'Node') return { node: checked(find('nodes', name)) };
  if (group === '' && refKind === 'Secret') return { secret: checked(find('secrets', `${namespace}/${name}`)) };
  throw badRequest(`cannot bind token to object of type ${group}/${version}, Kind=${refKind}`);
}
