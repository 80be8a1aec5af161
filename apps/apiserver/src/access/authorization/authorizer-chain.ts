import type { User } from '../../request/context.ts';
import {
  allowedWithoutReason,
  noOpinion,
  type AuthorizationAttributes,
  type Authorizer,
  type AuthorizationDecision,
  type SubjectRules,
} from './authorizer.ts';

/** The authorizers that are part of the apiserver. */
export type BuiltInMode = 'Node' | 'RBAC' | 'AlwaysAllow' | 'AlwaysDeny';

/** An element of the chain: a built-in authorizer or a webhook. */
export type AuthorizerLink = BuiltInMode | Authorizer;

/** Whether a user may do everything without asking an authorizer, as in upstream. */
export function isPrivileged({ groups }: User): boolean {
  return groups.includes('system:masters');
}

/** Calls the authorizers in order until one allows or denies the request. */
export class AuthorizerChain implements Authorizer {
  readonly #builtIn: (mode: BuiltInMode) => Authorizer;
  readonly #isRemoved: ((user: User) => boolean) | undefined;
  #links: readonly Authorizer[] = [];

  constructor(
    links: readonly AuthorizerLink[],
    builtIn: (mode: BuiltInMode) => Authorizer,
    isRemoved?: (user: User) => boolean,
  ) {
    this.#builtIn = builtIn;
    this.#isRemoved = isRemoved;
    this.replace(links);
  }

  /** Replaces the authorizers. Requests that wait for a webhook finish with the old ones. */
  replace(links: readonly AuthorizerLink[]): void {
    this.#links = links.map((link) => (typeof link === 'string' ? this.#builtIn(link) : link));
  }

  authorize(user: User, attributes: AuthorizationAttributes): AuthorizationDecision | Promise<AuthorizationDecision> {
    // Kubelets verify certificates themselves, and only ask for a decision.
    if (this.#isRemoved?.(user)) return { allowed: false, denied: true, reason: 'the user was removed' };
    return isPrivileged(user) ? allowedWithoutReason : askInOrder(this.#links, user, attributes, noOpinion);
  }

  rulesFor(user: User, namespace: string): SubjectRules {
    const all: SubjectRules = { resourceRules: [], nonResourceRules: [], incomplete: false, errors: [] };
    for (const link of this.#links) {
      const rules = link.rulesFor(user, namespace);
      all.resourceRules.push(...rules.resourceRules);
      all.nonResourceRules.push(...rules.nonResourceRules);
      all.errors.push(...rules.errors);
      all.incomplete ||= rules.incomplete;
    }
    return all;
  }
}

/** The authorizer for --authorization-mode=AlwaysAllow. */
export const alwaysAllow: Authorizer = {
  authorize: () => allowedWithoutReason,
  rulesFor: () => ({
    resourceRules: [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'] }],
    nonResourceRules: [{ verbs: ['*'], nonResourceURLs: ['*'] }],
    incomplete: false,
    errors: [],
  }),
};

/** The authorizer for --authorization-mode=AlwaysDeny. */
export const alwaysDeny: Authorizer = {
  authorize: () => ({ allowed: false, reason: 'Everything is forbidden.' }),
  rulesFor: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false, errors: [] }),
};

/**
 * Stays synchronous until a webhook must be called, because CEL expressions have to start again for each promise.
 * @param earlier the reasons and errors of the authorizers before `links`
 */
function askInOrder(
  links: readonly Authorizer[],
  user: User,
  attributes: AuthorizationAttributes,
  earlier: AuthorizationDecision,
): AuthorizationDecision | Promise<AuthorizationDecision> {
  let combined = earlier;
  for (let index = 0; index < links.length; index++) {
    const decision = links[index]!.authorize(user, attributes);
    if (decision instanceof Promise) {
      return decision.then((answer) =>
        isFinal(answer) ? answer : askInOrder(links.slice(index + 1), user, attributes, combine(combined, answer)),
      );
    }
    if (isFinal(decision)) return decision;
    combined = combine(combined, decision);
  }
  return combined;
}

function isFinal({ allowed, denied }: AuthorizationDecision): boolean {
  return allowed || denied === true;
}

/** Joins the reasons and errors of two decisions without an opinion. */
function combine(first: AuthorizationDecision, second: AuthorizationDecision): AuthorizationDecision {
  if (second.reason === '' && second.error === undefined) return first;
  const reason = [first.reason, second.reason].filter((text) => text !== '').join('\n');
  const errors = [first.error, second.error].filter((text) => text !== undefined);
  return { allowed: false, reason, ...(errors.length > 0 && { error: errors.join(', ') }) };
}
