import type { User } from '../../request/context.ts';
import {
  allowedWithoutReason,
  type AuthorizationAttributes,
  type Authorizer,
  type AuthorizationDecision,
  type SubjectRules,
} from './authorizer.ts';

const privileged = 'system:masters';

/**
 * Calls the authorizers in order until one allows the request. The group system:masters may do everything, as in
 * upstream.
 */
export class AuthorizerChain implements Authorizer {
  readonly #links: readonly Authorizer[];

  constructor(links: readonly Authorizer[]) {
    this.#links = links;
  }

  authorize(user: User, attributes: AuthorizationAttributes): AuthorizationDecision {
    if (user.groups.includes(privileged)) return allowedWithoutReason;
    let reason = '';
    for (const link of this.#links) {
      const decision = link.authorize(user, attributes);
      if (decision.allowed) return decision;
      if (decision.reason !== '') reason = reason === '' ? decision.reason : `${reason}\n${decision.reason}`;
    }
    return { allowed: false, reason };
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
