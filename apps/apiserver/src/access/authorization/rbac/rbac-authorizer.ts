import type { ClusterRole, ClusterRoleBinding, PolicyRule, Role, RoleBinding, RoleRef, Subject } from '@wherry/api';
import { userOfSubject } from '@wherry/api/rbac';
import type { User } from '../../../request/context.ts';
import type { AuthorizationAttributes, Authorizer, AuthorizationDecision, SubjectRules } from '../authorizer.ts';
import { aggregateErrors, describeGrant, missingRoleError } from './describe.ts';
import { PermissionIndex, ruleKeys } from './permission-index.ts';

interface Bound {
  readonly binding: RoleBinding;
  /** The namespace of the binding, or '' for a ClusterRoleBinding. */
  readonly namespace: string;
  readonly roleKey: string;
}

/**
 * The bindings of one subject in one namespace, or its ClusterRoleBindings. `grants` is computed on first use after a
 * change.
 */
interface Scope {
  readonly bindings: Map<string, { bound: Bound; subject: Subject }>;
  grants: PermissionIndex | undefined;
}

const noRules: readonly PolicyRule[] = [];

/**
 * The RBAC authorizer. A changed role or binding only invalidates the permissions of its subjects. The next request of
 * a subject computes them again.
 */
export class RbacAuthorizer implements Authorizer {
  readonly #roles = new Map<string, readonly PolicyRule[]>();
  readonly #bindings = new Map<string, Bound>();
  readonly #byRole = new Map<string, Set<string>>();
  /** Bindings by subject (`u:name` or `g:group`) and namespace. The namespace of ClusterRoleBindings is ''. */
  readonly #bySubject = new Map<string, Map<string, Scope>>();

  /**
   * Adds, replaces or, if `role` is undefined, removes a role.
   * @param key `namespace/name` of a Role, or the name of a ClusterRole
   */
  setRole(key: string, role: Role | ClusterRole | undefined): void {
    const roleKey = key.includes('/') ? `Role/${key}` : `ClusterRole/${key}`;
    if (role === undefined) this.#roles.delete(roleKey);
    else this.#roles.set(roleKey, role.rules ?? noRules);
    for (const bindingKey of this.#byRole.get(roleKey) ?? []) this.#forget(this.#bindings.get(bindingKey));
  }

  setBinding(key: string, binding: RoleBinding | ClusterRoleBinding | undefined): void {
    const old = this.#bindings.get(key);
    if (old !== undefined) this.#unbind(key, old);
    if (binding !== undefined) this.#bind(key, binding);
  }

  clearRoles(): void {
    this.#roles.clear();
    for (const bound of this.#bindings.values()) this.#forget(bound);
  }

  clearBindings(): void {
    this.#bindings.clear();
    this.#byRole.clear();
    this.#bySubject.clear();
  }

  authorize(user: User, attributes: AuthorizationAttributes): AuthorizationDecision {
    const keys = ruleKeys(attributes);
    const errors: string[] = [];
    let decision: AuthorizationDecision | undefined;
    for (const grants of this.#grantsOf(user, attributes.namespace)) {
      const grant = grants.find(attributes, keys);
      if (grant !== undefined) {
        decision = { allowed: true, reason: `RBAC: allowed by ${grant}` };
        break;
      }
      errors.push(...grants.errors);
    }
    return decision ?? { allowed: false, reason: errors.length === 0 ? '' : `RBAC: ${aggregateErrors(errors)}` };
  }

  rulesFor(user: User, namespace: string): SubjectRules {
    const { rules, errors } = this.policyRulesFor(user, namespace);
    const all: SubjectRules = { resourceRules: [], nonResourceRules: [], incomplete: false, errors };
    for (const { verbs, apiGroups, resources, resourceNames, nonResourceURLs } of rules) {
      if ((resources?.length ?? 0) > 0) {
        const names = (resourceNames?.length ?? 0) > 0 ? { resourceNames } : {};
        all.resourceRules.push({ verbs, apiGroups, resources, ...names });
      }
      if ((nonResourceURLs?.length ?? 0) > 0) all.nonResourceRules.push({ verbs, nonResourceURLs });
    }
    return all;
  }

  /** Returns all rules of a user in a namespace, or in the whole cluster for ''. */
  policyRulesFor(user: User, namespace: string): { rules: PolicyRule[]; errors: string[] } {
    const rules: PolicyRule[] = [];
    const errors: string[] = [];
    const seen = new Set<string>();
    for (const scope of this.#scopesOf(user, namespace)) {
      for (const [, { bound }] of sorted(scope.bindings)) {
        // Several bindings and subjects can give the same role to the user, such as two of the user's groups.
        if (seen.has(bound.roleKey)) continue;
        seen.add(bound.roleKey);
        const found = this.#roles.get(bound.roleKey);
        if (found === undefined) errors.push(missingRoleError(bound.binding.roleRef));
        else for (const rule of found) rules.push(rule);
      }
    }
    return { rules, errors };
  }

  /**
   * Returns the rules of a role.
   * @param namespace the namespace of the binding that contains the reference
   */
  rulesOf(ref: RoleRef, namespace: string): readonly PolicyRule[] | undefined {
    return this.#roles.get(roleKeyOf(ref, namespace));
  }

  *#grantsOf(user: User, namespace: string): Generator<PermissionIndex> {
    for (const scope of this.#scopesOf(user, namespace)) yield (scope.grants ??= this.#compile(scope));
  }

  /** Returns the bindings of the user and its groups. ClusterRoleBindings come first, as in upstream. */
  *#scopesOf(user: User, namespace: string): Generator<Scope> {
    for (const scopeName of namespace === '' ? [''] : ['', namespace]) {
      const own = this.#bySubject.get(`u:${user.name}`)?.get(scopeName);
      if (own !== undefined) yield own;
      for (const group of user.groups) {
        const shared = this.#bySubject.get(`g:${group}`)?.get(scopeName);
        if (shared !== undefined) yield shared;
      }
    }
  }

  #compile({ bindings }: Scope): PermissionIndex {
    const grants = new PermissionIndex();
    const roleKeys = new Set<string>();
    for (const [, { bound, subject }] of sorted(bindings)) {
      // A second binding to the same role adds nothing.
      if (roleKeys.has(bound.roleKey)) continue;
      roleKeys.add(bound.roleKey);
      const rules = this.#roles.get(bound.roleKey);
      if (rules === undefined) grants.errors.push(missingRoleError(bound.binding.roleRef));
      const grant = describeGrant(bound.binding, subject, bound.namespace);
      for (const rule of rules ?? noRules) grants.add(rule, grant);
    }
    return grants;
  }

  #bind(key: string, binding: RoleBinding): void {
    const slash = key.indexOf('/');
    const namespace = slash < 0 ? '' : key.slice(0, slash);
    const bound: Bound = { binding, namespace, roleKey: roleKeyOf(binding.roleRef, namespace) };
    this.#bindings.set(key, bound);
    const ofRole = this.#byRole.get(bound.roleKey);
    if (ofRole === undefined) this.#byRole.set(bound.roleKey, new Set([key]));
    else ofRole.add(key);
    for (const subject of binding.subjects ?? []) {
      const subjectKey = subjectKeyOf(subject, namespace);
      if (subjectKey === undefined) continue;
      let scopes = this.#bySubject.get(subjectKey);
      if (scopes === undefined) this.#bySubject.set(subjectKey, (scopes = new Map<string, Scope>()));
      let scope = scopes.get(namespace);
      if (scope === undefined) scopes.set(namespace, (scope = { bindings: new Map(), grants: undefined }));
      scope.grants = undefined;
      if (!scope.bindings.has(key)) scope.bindings.set(key, { bound, subject });
    }
  }

  #unbind(key: string, bound: Bound): void {
    this.#bindings.delete(key);
    const ofRole = this.#byRole.get(bound.roleKey);
    ofRole?.delete(key);
    if (ofRole?.size === 0) this.#byRole.delete(bound.roleKey);
    for (const subject of bound.binding.subjects ?? []) {
      const subjectKey = subjectKeyOf(subject, bound.namespace) ?? '';
      const scopes = this.#bySubject.get(subjectKey);
      const scope = scopes?.get(bound.namespace);
      if (scopes === undefined || scope === undefined) continue;
      scope.bindings.delete(key);
      scope.grants = undefined;
      if (scope.bindings.size === 0) scopes.delete(bound.namespace);
      if (scopes.size === 0) this.#bySubject.delete(subjectKey);
    }
  }

  #forget(bound: Bound | undefined): void {
    if (bound === undefined) return;
    for (const subject of bound.binding.subjects ?? []) {
      const scope = this.#bySubject.get(subjectKeyOf(subject, bound.namespace) ?? '')?.get(bound.namespace);
      if (scope !== undefined) scope.grants = undefined;
    }
  }
}

function roleKeyOf({ kind, name }: RoleRef, namespace: string): string {
  return kind === 'Role' ? `Role/${namespace}/${name}` : `${kind}/${name}`;
}

function subjectKeyOf(subject: Subject, bindingNamespace: string): string | undefined {
  if (subject.kind === 'Group') return `g:${subject.name}`;
  const user = userOfSubject(subject, bindingNamespace);
  return user === undefined ? undefined : `u:${user}`;
}

/**
 * Returns the entries of a map, sorted by key. The results of the authorizer thus do not depend on the order in which
 * roles and bindings were changed.
 */
function sorted<V>(map: ReadonlyMap<string, V>): [string, V][] {
  return [...map].sort(([a], [b]) => (a < b ? -1 : 1));
}
