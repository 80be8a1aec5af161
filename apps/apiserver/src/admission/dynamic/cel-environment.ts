import {
  boolType,
  dynType,
  kubernetesEnvironment,
  listTypeOf,
  mapTypeOf,
  stringType,
  structType,
  type CelType,
  type Environment,
} from '@wherry/cel';
import { registerAuthorizerLibrary } from './authorizer-library.ts';
import { registerMutationLibrary } from './mutation-library.ts';

type Fields = Readonly<Record<string, CelType>>;

/** Creates the type of a CEL struct. `fields` can be extended later, because it is read at each access. */
export function structTypeWithFields(name: string, fields: Fields): CelType {
  return structType(name, (field) => (Object.hasOwn(fields, field) ? fields[field] : undefined));
}

const strings = (...names: readonly string[]): Fields => Object.fromEntries(names.map((name) => [name, stringType]));

const kind = structTypeWithFields('kubernetes.GroupVersionKind', strings('group', 'version', 'kind'));
const resource = structTypeWithFields('kubernetes.GroupVersionResource', strings('group', 'version', 'resource'));

const request = structTypeWithFields('kubernetes.AdmissionRequest', {
  ...strings('subResource', 'requestSubResource', 'name', 'namespace', 'operation'),
  kind,
  resource,
  requestKind: kind,
  requestResource: resource,
  userInfo: structTypeWithFields('kubernetes.UserInfo', {
    ...strings('username', 'uid'),
    groups: listTypeOf(stringType),
    extra: mapTypeOf(stringType, listTypeOf(stringType)),
  }),
  dryRun: boolType,
  options: dynType,
});

/**
 * The type of `namespaceObject`. Numbers and times have the type `dyn`, because upstream declares types that do not
 * match their values.
 */
const namespace = structTypeWithFields('kubernetes.Namespace', {
  metadata: structTypeWithFields('kubernetes.NamespaceMetadata', {
    ...strings('name', 'generateName', 'namespace', 'uid', 'UID', 'resourceVersion'),
    labels: mapTypeOf(stringType, stringType),
    annotations: mapTypeOf(stringType, stringType),
    finalizers: listTypeOf(stringType),
    creationTimestamp: dynType,
    deletionTimestamp: dynType,
    deletionGracePeriodSeconds: dynType,
    generation: dynType,
  }),
  spec: structTypeWithFields('kubernetes.NamespaceSpec', { finalizers: listTypeOf(stringType) }),
  status: structTypeWithFields('kubernetes.NamespaceStatus', {
    phase: stringType,
    conditions: listTypeOf(
      structTypeWithFields('kubernetes.NamespaceCondition', {
        ...strings('status', 'type', 'message', 'reason'),
        lastTransitionTime: dynType,
      }),
    ),
  }),
});

const common = registerAuthorizerLibrary(kubernetesEnvironment.extend());

/** The types of the variables that differ between policies. */
export interface PolicyVariableTypes {
  /** The type of `object` and `oldObject`. */
  readonly object?: CelType;
  /** The type of `params`. Undefined if the policy has no paramKind. */
  readonly params: CelType | undefined;
  /** The type of `variables`. */
  readonly variables: CelType;
}

/** Returns the CEL environment for new expressions. All variables have the types that upstream declares. */
export function newExpressionEnvironment({ object = dynType, params, variables }: PolicyVariableTypes): Environment {
  const environment = common
    .extend()
    .variable('object', object)
    .variable('oldObject', object)
    .variable('request', request)
    .variable('namespaceObject', namespace)
    .variable('variables', variables);
  return params === undefined ? environment : environment.variable('params', params);
}

/**
 * The CEL environment for stored expressions. All variables have the type `dyn`, because earlier releases stored
 * expressions with fewer type checks.
 */
export const storedExpressionEnvironment = common.extend();
for (const name of ['object', 'oldObject', 'request', 'namespaceObject', 'params', 'variables'])
  storedExpressionEnvironment.variable(name, dynType);

/** The CEL environment for stored expressions of mutations, which can also create `Object` and `JSONPatch` values. */
export const storedMutationExpressionEnvironment = registerMutationLibrary(storedExpressionEnvironment.extend());
