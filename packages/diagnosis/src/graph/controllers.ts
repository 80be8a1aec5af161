// Infers which workload is the controller of an object. The API does not record that, so several signs are weighed.
import type { Ingress, PolicyRule } from '@wherry/api';
import { userOfSubject } from '@wherry/api/rbac';
import type { KubeObject } from '@wherry/apimachinery';
import { append, type ClusterView } from '../cluster-view.ts';
import { refOf } from '../finding.ts';
import type { Gateway } from '../gateway-api.ts';
import { apiGroupOf, isCustom, serverKinds } from '../kinds.ts';
import { hasSimulatedIngress } from '../simulation.ts';
import type { CustomKind, Server } from '../snapshot.ts';
import type { Need } from './dependency.ts';

/** A reason to take a workload for the controller. */
interface Sign {
  readonly weight: number;
  readonly evidence: string;
}

/** A rule of a ClusterRoleBinding has no namespace. */
type Permission = PolicyRule & { readonly namespace: string | undefined };

const maxControllers = 3;
/** Words in the names of groups and programs that identify no controller. */
const commonWord =
  /^(.{0,2}|com|org|net|dev|k8s|x-k8s|kubernetes|example|apps?|main|manager|controller|operator|(ingress|gateway)(-controller)?|finalizers?)$/;

export function controllersOf(view: ClusterView, object: KubeObject): Need[] {
  // No pod takes part in the work of the simulated controller.
  if (object.kind === 'Ingress' && hasSimulatedIngress(view)) return [];
  if (object.kind === 'Ingress') return controllersOfClass(view, ingressControllerName(view, object as Ingress));
  if (object.kind === 'Gateway') {
    const gatewayClass = view.get('GatewayClass', (object as Gateway).spec.gatewayClassName);
    return controllersOfClass(view, gatewayClass?.spec.controllerName);
  }
  const { deletionTimestamp, finalizers = [] } = object.metadata;
  const kind = view.customKindOf(object);
  const ofFinalizer = deletionTimestamp && finalizers[0] ? controllersOfFinalizer(view, object, finalizers[0]) : [];
  return kind && ofFinalizer.length === 0 ? operatorsOf(view, object, kind) : ofFinalizer;
}

/** Returns the Deployments, StatefulSets and DaemonSets of all namespaces, as far as they are known. */
export function serversOf(view: ClusterView): readonly Server[] {
  return view.snapshot.allServers ?? view.once('servers', () => serverKinds.flatMap((kind) => view.list(kind)));
}

/** Returns the rules that roles give to the ServiceAccount of a workload. */
export function permissionsOf(view: ClusterView, { metadata, spec }: Server): Permission[] {
  const account = spec.template.spec?.serviceAccountName ?? 'default';
  const rules = view.once('rules of users', () => indexRules(view));
  return rules.get(`system:serviceaccount:${metadata.namespace}:${account}`) ?? [];
}

function operatorsOf(view: ClusterView, object: KubeObject, kind: CustomKind): Need[] {
  const writers = (object.metadata.managedFields ?? [])
    .filter(({ subresource }) => subresource === 'status')
    .flatMap(({ manager = '' }) => (commonWord.test(manager) ? [] : [manager]));
  return view.once(`operators ${kind.plural}.${kind.group} ${writers.join()}`, () =>
    likeliest(view, (server) => {
      // The instances of a database may write the status of their resource too.
      if (server.metadata.ownerReferences?.some((owner) => owner.kind === kind.kind)) return [];
      const writer = writers.find((name) => namesOf(server).includes(name));
      return [
        ...(writer ? [{ weight: 4, evidence: `the status was written by ${writer}` }] : []),
        ...permissionSign(view, server, kind),
        ...operatorNameSign(server, kind.group, [kind.kind.toLowerCase()]),
      ];
    }),
  );
}

/** A finalizer has the domain of its controller. Those of the object's own operator are left to `operatorsOf`. */
function controllersOfFinalizer(view: ClusterView, object: KubeObject, finalizer: string): Need[] {
  const [domain = ''] = finalizer.split('/');
  const siteOf = (name: string): string => name.split('.').slice(-2).join('.');
  if (/^(kubernetes|k8s)\.io$/.test(siteOf(domain))) return [];
  if (isCustom(object) && siteOf(apiGroupOf(object)) === siteOf(domain)) return [];
  const kind = view.snapshot.customKinds?.find(({ group }) => siteOf(group) === siteOf(domain));
  return view.once(`controllers of ${domain}`, () =>
    likeliest(view, (server) => [
      ...operatorNameSign(server, domain, []),
      ...(kind ? permissionSign(view, server, kind) : []),
    ]),
  );
}

function ingressControllerName(view: ClusterView, { metadata, spec }: Ingress): string | undefined {
  const name = spec.ingressClassName ?? metadata.annotations?.['kubernetes.io/ingress.class'];
  const isDefault = ({ metadata: { annotations } }: KubeObject): boolean =>
    annotations?.['ingressclass.kubernetes.io/is-default-class'] === 'true';
  return (name ? view.get('IngressClass', name) : view.list('IngressClass').find(isDefault))?.spec?.controller;
}

/** @param controller a name such as `traefik.io/ingress-controller` */
function controllersOfClass(view: ClusterView, controller: string | undefined): Need[] {
  if (controller === undefined) return [];
  return view.once(`controllers of ${controller}`, () =>
    likeliest(view, (server) => {
      const args = (server.spec.template.spec?.containers ?? []).flatMap((container) => container.args ?? []);
      if (args.some((one) => one.endsWith(`=${controller}`)))
        return [{ weight: 4, evidence: `an argument names ${controller}, the controller of the class` }];
      // A web server can have the name of its vendor too, but it needs no ServiceAccount.
      const isController =
        server.spec.template.spec?.serviceAccountName || /ingress|gateway|controller/.test(server.metadata.name);
      return isController ? nameSign(server, wordsOf(controller), `the class has the controller ${controller}`) : [];
    }),
  );
}

/** A rule for all groups is no sign, because backup and deployment tools have such rules too. */
function permissionSign(view: ClusterView, server: Server, { group, plural }: CustomKind): Sign[] {
  const rules = permissionsOf(view, server).filter(({ apiGroups }) => apiGroups?.includes(group));
  const may = (wanted: readonly string[], resource: string): boolean =>
    rules.some(
      ({ verbs, resources = [] }) =>
        verbs.some((one) => one === '*' || wanted.includes(one)) &&
        resources.some((one) => one === '*' || one === resource),
    );
  const subject = "the workload's ServiceAccount may";
  if (may(['update', 'patch'], `${plural}/status`))
    return [{ weight: 6, evidence: `${subject} write the status of ${plural}` }];
  if (may(['update', 'patch'], plural)) return [{ weight: 4, evidence: `${subject} change ${plural}` }];
  return may(['watch'], plural) ? [{ weight: 1, evidence: `${subject} watch ${plural}` }] : [];
}

function operatorNameSign(server: Server, domain: string, otherWords: readonly string[]): Sign[] {
  const { name } = server.metadata;
  // A Deployment named postgresql is a database, and not the operator of postgresql.example.com.
  const isOperator = /operator|controller|manager$/.test(name) || name === domain.split('.').at(-2);
  if (!isOperator || /webhook/.test(name)) return [];
  return nameSign(server, [...wordsOf(domain), ...otherWords], `the name of the workload fits ${domain}`);
}

function nameSign(server: Server, words: readonly string[], evidence: string): Sign[] {
  const names = namesOf(server);
  if (words.some((word) => names.includes(word) || names.includes(`${word}-controller`)))
    return [{ weight: 2, evidence }];
  return words.some((word) => names.some((name) => `-${name}-`.includes(`-${word}-`))) ? [{ weight: 1, evidence }] : [];
}

/** Returns the name of a workload, and the names of its images without registry, path and tag. */
function namesOf({ metadata, spec }: Server): string[] {
  const images = (spec.template.spec?.containers ?? []).map(({ image = '' }) =>
    image.slice(image.lastIndexOf('/') + 1),
  );
  return [metadata.name, ...images.flatMap((image) => image.split(/[:@]/, 1))];
}

function wordsOf(domain: string): string[] {
  return domain.split(/[./]/).filter((word) => !commonWord.test(word));
}

function likeliest(view: ClusterView, signsOf: (server: Server) => Sign[]): Need[] {
  const candidates = serversOf(view)
    .map((server) => {
      const signs = signsOf(server);
      return { server, evidence: signs[0]?.evidence, weight: signs.reduce((sum, one) => sum + one.weight, 0) };
    })
    .filter(({ weight }) => weight > 0)
    .toSorted((a, b) => b.weight - a.weight);
  return candidates
    .filter(({ weight }) => weight === candidates[0]?.weight)
    .slice(0, maxControllers)
    .map(({ server, evidence }) => ({ type: 'controller', to: refOf(server), evidence }));
}

function indexRules(view: ClusterView): Map<string, Permission[]> {
  const rules = new Map<string, Permission[]>();
  for (const { metadata, roleRef, subjects = [] } of [
    ...view.list('ClusterRoleBinding'),
    ...view.list('RoleBinding'),
  ]) {
    const role =
      roleRef.kind === 'Role'
        ? view.get('Role', roleRef.name, metadata.namespace)
        : view.get('ClusterRole', roleRef.name);
    for (const subject of subjects.filter(({ kind }) => kind === 'ServiceAccount'))
      for (const rule of role?.rules ?? [])
        append(rules, userOfSubject(subject, metadata.namespace ?? '') ?? '', {
          ...rule,
          namespace: metadata.namespace,
        });
  }
  return rules;
}
