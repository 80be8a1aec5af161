import type { Pod, Subject } from '@wherry/api';
import { shellWord } from '@wherry/basics';
import { auditPolicyProblems } from './audit-policy.ts';
import {
  type ControlCheck,
  type CisControl,
  createControls,
  fail,
  listNames,
  notApplicable,
  pass,
  type ControlVerdict,
  flagIsSet,
} from './control.ts';
import type { ClusterObjects } from './facts.ts';
import { ruleAllows, type RbacGrant, rbacGrantsOf, isEverybody, isSystemSubject } from './rbac-grants.ts';

const bootstrapGroup = 'system:bootstrappers';
/** Roles that new hosts need to join. */
const joinRoles = /^(kubeadm:|wherry:|system:node-bootstrapper$|system:certificates\.k8s\.io:)/;
const rbac = 'rbac.authorization.k8s.io';

/** Section 3 of the CIS Kubernetes Benchmark: authentication of users, and the audit log. */
export const authenticationControls: readonly CisControl[] = createControls([
  ['3.1.1', 'People do not sign in with client certificates', certificateUsers()],
  ['3.1.2', 'People do not sign in with service account tokens', clusterObjectsCheck(tokenSecrets)],
  ['3.1.3', 'People do not sign in with bootstrap tokens', clusterObjectsCheck(bootstrapGrants)],
  ['3.2.1', 'Audit policy', flagIsSet('apiserver', 'audit-policy-file')],
  ['3.2.2', 'The audit policy covers all security-relevant requests', auditPolicy()],
]);

/** Section 5.1 of the CIS Kubernetes Benchmark: permissions and service accounts. */
export const permissionControls: readonly CisControl[] = createControls([
  ['5.1.1', 'Use of the role cluster-admin', clusterObjectsCheck(clusterAdmins)],
  ['5.1.2', 'Access to Secrets', notForEverybody(['get', 'list', 'watch'], '', 'secrets')],
  ['5.1.3', 'Roles without wildcards', clusterObjectsCheck(wildcardRoles)],
  ['5.1.4', 'Creation of pods', notForEverybody(['create'], '', 'pods')],
  ['5.1.5', 'Default service accounts have no permissions', clusterObjectsCheck(defaultAccounts)],
  ['5.1.6', 'Pods have tokens only if they need them', clusterObjectsCheck(needlessTokens)],
  ['5.1.7', 'Use of the group system:masters', mastersGroup()],
  ['5.1.8', 'Permissions to bind, escalate and impersonate', clusterObjectsCheck(escalation)],
  ['5.1.9', 'Creation of PersistentVolumes', notForEverybody(['create'], '', 'persistentvolumes')],
  ['5.1.10', 'Access to the API of kubelets', notForEverybody(['get', 'create'], '', 'nodes/proxy')],
  [
    '5.1.11',
    'Approval of certificates',
    notForEverybody(['update', 'patch'], 'certificates.k8s.io', 'certificatesigningrequests/approval'),
  ],
  [
    '5.1.12',
    'Changes of admission webhooks',
    notForEverybody(
      ['create', 'update', 'patch', 'delete'],
      'admissionregistration.k8s.io',
      'validatingwebhookconfigurations',
    ),
  ],
  ['5.1.13', 'Creation of service account tokens', notForEverybody(['create'], '', 'serviceaccounts/token')],
]);

/** Creates a check of the cluster's objects. It does not apply to workers, which may not read them. */
export function clusterObjectsCheck(check: (objects: ClusterObjects) => ControlVerdict): ControlCheck {
  return ({ objects }) => (objects === undefined ? notApplicable('control planes check the cluster') : check(objects));
}

/**
 * Fails if roles are bound to users, but there is no OpenID Connect provider, so that they need client certificates.
 */
function certificateUsers(): ControlCheck {
  return ({ daemons, objects, authentication }) => {
    if (objects === undefined) return notApplicable('control planes check the cluster');
    const hasFlag = (flag: string): boolean => daemons.some(({ flags }) => flags.has(flag));
    if (hasFlag('authentication-token-webhook-config-file')) return pass('a webhook authenticates users');
    const hasProvider = hasFlag('oidc-issuer-url') || (authentication?.jwt?.length ?? 0) > 0;
    const people = rbacGrantsOf(objects).flatMap(({ subjects }) =>
      subjects.filter((one) => one.kind !== 'ServiceAccount' && !isSystemSubject(one)).map(({ name }) => name),
    );
    if (hasProvider) return pass('the apiserver accepts users of an OpenID Connect provider');
    if (people.length === 0) return pass('only the administrator has a client certificate');
    return fail(
      `there is no OpenID Connect provider for ${listNames(people)}`,
      'wherry settings set apiserver.oidc-issuer-url=URL apiserver.oidc-client-id=ID',
    );
  };
}

function tokenSecrets({ tokenSecrets: secrets }: ClusterObjects): ControlVerdict {
  if (secrets.length === 0) return pass('all service account tokens expire');
  const names = secrets.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  const [first] = secrets;
  return fail(
    `tokens in Secrets never expire, and people can use them: ${listNames(names)}`,
    `kubectl delete secret ${first?.metadata.name} -n ${first?.metadata.namespace}, and use "kubectl create token"`,
  );
}

function bootstrapGrants(objects: ClusterObjects): ControlVerdict {
  const isBootstrapper = ({ name }: Subject): boolean => name.startsWith(bootstrapGroup);
  const others = rbacGrantsOf(objects).filter(
    ({ role, subjects }) => subjects.some(isBootstrapper) && !joinRoles.test(role),
  );
  return rejectGrants(others, 'bootstrap tokens only let new hosts join', 'bootstrap tokens have other permissions');
}

function auditPolicy(): ControlCheck {
  return ({ auditPolicy: policy, objects }) => {
    if (policy === undefined)
      return objects === undefined
        ? notApplicable('apiserver does not run on this host')
        : fail('there is no audit policy', 'wherry settings unset apiserver.audit-policy-file');
    const problems = auditPolicyProblems(policy);
    if (problems.length === 0) return pass('it records access to Secrets, changes of workloads and exec');
    return fail(listNames(problems), 'wherry settings unset apiserver.audit-policy-file');
  };
}

function clusterAdmins(objects: ClusterObjects): ControlVerdict {
  const others = rbacGrantsOf(objects).filter(
    ({ role, subjects }) => role === 'cluster-admin' && subjects.some((subject) => !isSystemSubject(subject)),
  );
  return rejectGrants(others, 'only the administrator has it', 'other users have it too');
}

function wildcardRoles({ clusterRoles, roles }: ClusterObjects): ControlVerdict {
  const isOwn = (name = ''): boolean => /^(system|kubeadm|wherry):/.test(name);
  const found = [...clusterRoles, ...roles].filter(
    ({ metadata, rules }) =>
      metadata.labels?.['kubernetes.io/bootstrapping'] === undefined &&
      metadata.namespace !== 'kube-system' &&
      !isOwn(metadata.name) &&
      rules?.some(({ verbs, resources, apiGroups }) => [verbs, resources, apiGroups].some((all) => all?.includes('*'))),
  );
  if (found.length === 0) return pass("only Kubernetes' own roles have wildcards");
  const names = found.map(({ metadata: { name, namespace } }) =>
    namespace === undefined ? shellWord(`clusterrole/${name}`) : `${shellWord(`role/${name}`)} -n ${namespace}`,
  );
  return fail(`"*" allows more than a list of names: ${listNames(names)}`, `kubectl edit ${names[0]}`);
}

/**
 * Fails if a role is bound to a default service account, whose token is in all pods without an account of their own.
 */
function defaultAccounts(objects: ClusterObjects): ControlVerdict {
  const found = rbacGrantsOf(objects).filter(({ subjects }) =>
    subjects.some(({ kind, name }) => kind === 'ServiceAccount' && name === 'default'),
  );
  return rejectGrants(found, 'no role is bound to them', 'all pods without a service account of their own get a role');
}

function needlessTokens(objects: ClusterObjects): ControlVerdict {
  const grants = rbacGrantsOf(objects);
  const needsToken = (namespace: string | undefined, account: string): boolean =>
    grants.some(({ subjects }) =>
      subjects.some((one) => one.kind === 'ServiceAccount' && one.name === account && one.namespace === namespace),
    );
  const found = objects.pods.filter(
    ({ metadata: { namespace }, spec }) =>
      spec.volumes?.some(({ name }) => name.startsWith('kube-api-access-')) === true &&
      !needsToken(namespace, spec.serviceAccountName ?? 'default'),
  );
  if (found.length === 0) return pass('only pods whose service account has a role mount a token');
  return fail(
    `these pods mount a token that allows nothing: ${listPodNames(found)}`,
    'set automountServiceAccountToken: false in the template of the pods',
  );
}

/** Checks the admission plugin CertificateSubjectRestriction, which rejects certificate requests for system:masters. */
function mastersGroup(): ControlCheck {
  return ({ daemons }) => {
    const apiserver = daemons.find(({ name }) => name === 'apiserver');
    if (apiserver === undefined) return notApplicable('apiserver does not run on this host');
    const disabled = apiserver.flags.get('disable-admission-plugins')?.includes('CertificateSubjectRestriction');
    if (disabled !== true) return pass("only the administrator's kubeconfig is in it, and nobody can request to be");
    return fail(
      'users can request certificates of this group, which no role limits',
      'wherry settings unset apiserver.disable-admission-plugins',
    );
  };
}

function escalation(objects: ClusterObjects): ControlVerdict {
  const found = rbacGrantsOf(objects).filter(
    ({ rules, subjects }) =>
      subjects.some((one) => isEverybody(one) || !isSystemSubject(one)) &&
      rules.some(
        (rule) =>
          ruleAllows(rule, ['bind', 'escalate'], rbac, 'clusterroles') ||
          ruleAllows(rule, ['bind', 'escalate'], rbac, 'roles') ||
          ['users', 'groups', 'serviceaccounts'].some((resource) => ruleAllows(rule, ['impersonate'], '', resource)),
      ),
  );
  return rejectGrants(found, 'only the administrator has them', 'their users can get the permissions of others');
}

function notForEverybody(verbs: readonly string[], group: string, resource: string): ControlCheck {
  return clusterObjectsCheck((objects) => {
    const found = rbacGrantsOf(objects).filter(
      ({ subjects, rules }) =>
        subjects.some(isEverybody) && rules.some((rule) => ruleAllows(rule, verbs, group, resource)),
    );
    return rejectGrants(found, 'only for users with a role of their own', `everybody may ${verbs[0]} ${resource}`);
  });
}

function rejectGrants(found: readonly RbacGrant[], good: string, problem: string): ControlVerdict {
  const [first] = found;
  if (first === undefined) return pass(good);
  return fail(`${problem}: ${listNames(found.map(({ binding }) => binding))}`, `kubectl delete ${first.binding}`);
}

export function listPodNames(pods: readonly Pod[]): string {
  return listNames(pods.map(({ metadata: { name, namespace } }) => `${namespace}/${name}`));
}
