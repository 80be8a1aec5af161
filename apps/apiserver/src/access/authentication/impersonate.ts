import type { IncomingMessage } from 'node:http';
import { badRequest } from '@wherry/apimachinery';
import type { User } from '../../request/context.ts';
import {
  forbiddenError,
  resourceAttributes,
  type AuthorizationAttributes,
  type Authorizer,
} from '../authorization/authorizer.ts';
import {
  impersonateConstrained,
  serviceAccountGroups,
  parseServiceAccountUsername,
  type ImpersonatedUser,
} from './constrained-impersonation.ts';
import { withDefaultGroups } from './default-groups.ts';

const authenticationGroup = 'authentication.k8s.io';
const extraHeaderPrefix = 'impersonate-extra-';

/**
 * Returns the user that the Impersonate headers describe, or the sender if there are no such headers. The sender needs
 * the permission to `impersonate` the user, its groups and its other attributes, or the permissions of constrained
 * impersonation. Throws 403 if one is missing, and 400 for headers without a username.
 * @param asked the attributes of the request
 */
export async function impersonate(
  sender: User,
  request: IncomingMessage,
  asked: AuthorizationAttributes,
  authorizer: Authorizer,
): Promise<User> {
  const wanted = readHeaders(request.rawHeaders);
  if (wanted === undefined) return sender;
  const constrained = await impersonateConstrained(sender, wanted, asked, authorizer);
  if ('user' in constrained) return constrained.user;
  for (const attributes of checksFor(wanted)) {
    const { allowed, reason } = await authorizer.authorize(sender, attributes);
    if (!allowed) throw constrained.missing ?? forbiddenError(sender, attributes, reason);
  }
  const { name, groups, uid, extra } = wanted;
  const account = parseServiceAccountUsername(name);
  const all = groups.length === 0 && account !== undefined ? serviceAccountGroups(account.namespace) : groups;
  return {
    name,
    groups: withDefaultGroups(name, all),
    ...(uid === '' ? {} : { uid }),
    ...(extra.size === 0 ? {} : { extra: Object.fromEntries(extra) }),
  };
}

/** Returns the permissions that unconstrained impersonation needs. */
function checksFor({ name, groups, uid, extra }: ImpersonatedUser): AuthorizationAttributes[] {
  const core = { verb: 'impersonate', version: '' };
  const authentication = { verb: 'impersonate', group: authenticationGroup, version: 'v1' };
  const account = parseServiceAccountUsername(name);
  return [
    resourceAttributes(
      account === undefined
        ? { ...core, resource: 'users', name }
        : { ...core, resource: 'serviceaccounts', ...account },
    ),
    ...groups.map((group) => resourceAttributes({ ...core, resource: 'groups', name: group })),
    ...[...extra].flatMap(([key, values]) =>
      values.map((value) =>
        resourceAttributes({ ...authentication, resource: 'userextras', subresource: key, name: value }),
      ),
    ),
    ...(uid === '' ? [] : [resourceAttributes({ ...authentication, resource: 'uids', name: uid })]),
  ];
}

/** Reads the raw headers, because Node joins repeated headers with commas, and names of groups can contain commas. */
function readHeaders(raw: readonly string[]): ImpersonatedUser | undefined {
  const wanted: ImpersonatedUser = { name: '', groups: [], uid: '', extra: new Map() };
  for (let at = 0; at + 1 < raw.length; at += 2) {
    const header = raw[at]!.toLowerCase();
    const value = raw[at + 1]!;
    if (header === 'impersonate-user') wanted.name ||= value;
    else if (header === 'impersonate-uid') wanted.uid ||= value;
    else if (header === 'impersonate-group') wanted.groups.push(value);
    else if (header.startsWith(extraHeaderPrefix)) {
      const key = unescape(header.slice(extraHeaderPrefix.length));
      if (!wanted.extra.has(key)) wanted.extra.set(key, []);
      wanted.extra.get(key)!.push(value);
    }
  }
  const { name, groups, uid, extra } = wanted;
  if (name !== '') return wanted;
  if (groups.length === 0 && uid === '' && extra.size === 0) return undefined;
  throw badRequest('requested groups, a uid or extra values without impersonating a user name');
}

/**
 * Decodes the key of an extra value. Clients percent-encode keys, because header names cannot contain all characters.
 * As in upstream, a key with invalid encoding is used unchanged.
 */
function unescape(key: string): string {
  try {
    return decodeURIComponent(key);
  } catch {
    return key;
  }
}
