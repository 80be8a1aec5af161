import type { PolicyRule } from '@wherry/api';
import { parseFieldSelector, StatusError } from '@wherry/apimachinery';
import type { User } from '../../../request/context.ts';
import {
  allowedWithoutReason,
  noOpinion,
  type AuthorizationAttributes,
  type Authorizer,
  type AuthorizationDecision,
  type SubjectRules,
} from '../authorizer.ts';
import { PermissionIndex, ruleKeys } from '../rbac/permission-index.ts';
import type { NodeGraph } from './node-graph.ts';

const leases = 'kube-node-lease';
const readVerbs = new Set(['get', 'list', 'watch']);
const ownVerbs = new Set(['get', 'create', 'update', 'patch', 'delete']);

/**
 * The Node authorizer. A kubelet can read Secrets, ConfigMaps, volumes and similar objects only if a pod on its node
 * uses them. Fixed rules apply to all other resources.
 */
export class NodeAuthorizer implements Authorizer {
  readonly #graph: NodeGraph;
  readonly #rules = new PermissionIndex();

  constructor(graph: NodeGraph, rules: readonly PolicyRule[]) {
    this.#graph = graph;
    for (const rule of rules) this.#rules.add(rule, '');
  }

  authorize(user: User, attributes: AuthorizationAttributes): AuthorizationDecision {
    const node = kubeletNodeName(user);
    if (node === undefined) return noOpinion;
    if (node === '') return refuse(`unknown node for user ${JSON.stringify(user.name)}`);
    if (attributes.isResource) {
      const special = this.#special(node, attributes);
      if (special !== undefined) return special;
    }
    return this.#rules.find(attributes, ruleKeys(attributes)) === undefined ? noOpinion : allowedWithoutReason;
  }

  rulesFor(user: User): SubjectRules {
    const isNode = kubeletNodeName(user) !== undefined;
    const errors = isNode ? ['node authorizer does not support user rule resolution'] : [];
    return { resourceRules: [], nonResourceRules: [], incomplete: isNode, errors };
  }

  #special(node: string, asked: AuthorizationAttributes): AuthorizationDecision | undefined {
    switch (`${asked.group}/${asked.resource}`) {
      case '/secrets':
      case '/configmaps':
        return this.#readNamespaced(node, asked);
      case '/persistentvolumeclaims':
        return asked.subresource === 'status' ? this.#updateStatus(node, asked) : this.#get(node, asked);
      case '/persistentvolumes':
      case 'resource.k8s.io/resourceclaims':
      case 'storage.k8s.io/volumeattachments':
        return this.#get(node, asked);
      case '/serviceaccounts':
        return this.#serviceAccount(node, asked);
      case 'certificates.k8s.io/podcertificaterequests':
        return this.#certificateRequests(node, asked);
      case 'coordination.k8s.io/leases':
        return ownLease(node, asked);
      case 'storage.k8s.io/csinodes':
        return ownCsiNode(node, asked);
      case 'resource.k8s.io/resourceslices':
        return ownSlices(node, asked);
      case '/namespaces':
        return clusterIdentity(asked);
      case '/nodes':
        return asked.subresource === 'proxy' ? this.#otherKubelet(node, asked) : ownNode(node, asked);
      case '/pods':
        return this.#pods(node, asked);
      default:
        return undefined;
    }
  }

  /** Upstream lacks this rule. The target of a volume's move reads the data from the kubelet of the source. */
  #otherKubelet(node: string, { verb, path }: AuthorizationAttributes): AuthorizationDecision {
    return verb === 'create' && this.#graph.receivesVolumeAt(node, path) ? allowedWithoutReason : noOpinion;
  }

  #related(node: string, { resource, namespace, name }: AuthorizationAttributes): AuthorizationDecision {
    if (name === '') return refuse('No Object name found');
    if (this.#graph.relates(node, resource, namespace, name)) return allowedWithoutReason;
    return refuse(`no relationship found between node '${node}' and this object`);
  }

  #readNamespaced(node: string, asked: AuthorizationAttributes): AuthorizationDecision {
    if (!readVerbs.has(asked.verb)) return refuse('can only read resources of this type');
    if (asked.subresource !== '') return refuse('cannot read subresource');
    if (asked.namespace === '') return refuse('can only read namespaced object of this type');
    return this.#related(node, asked);
  }

  #get(node: string, asked: AuthorizationAttributes): AuthorizationDecision {
    if (asked.verb !== 'get') return refuse('can only get individual resources of this type');
    if (asked.subresource !== '') return refuse('cannot get subresource');
    return this.#related(node, asked);
  }

  #updateStatus(node: string, asked: AuthorizationAttributes): AuthorizationDecision {
    if (asked.verb !== 'update' && asked.verb !== 'patch') return refuse('can only get/update/patch this type');
    return this.#related(node, asked);
  }

  #serviceAccount(node: string, asked: AuthorizationAttributes): AuthorizationDecision {
    // Kubelets read the service accounts of their pods for image credential providers.
    if (asked.verb === 'get' && asked.subresource === '') return this.#get(node, asked);
    if (asked.verb !== 'create' || asked.name === '')
      return refuse('can only create tokens for individual service accounts');
    if (asked.subresource !== 'token') return refuse('can only create token subresource of serviceaccount');
    return this.#related(node, asked);
  }

  #certificateRequests(node: string, asked: AuthorizationAttributes): AuthorizationDecision {
    const { verb, subresource } = asked;
    if (subresource !== '') return refuse('nodes may not access the status subresource of PodCertificateRequests');
    // The admission plugin NodeRestriction compares a new request with its pod.
    if (verb === 'create') return allowedWithoutReason;
    if (verb === 'get') return this.#related(node, asked);
    if (!readVerbs.has(verb)) return refuse(`nodes may not ${verb} podcertificaterequests`);
    if (selects(asked, 'spec.nodeName', node)) return allowedWithoutReason;
    return refuse('can only list/watch podcertificaterequests with nodeName field selector');
  }

  #pods(node: string, asked: AuthorizationAttributes): AuthorizationDecision {
    const { verb } = asked;
    switch (asked.subresource) {
      case '':
        if (verb === 'get') return this.#get(node, asked);
        // The admission plugin NodeRestriction allows kubelets to create only mirror pods, and to delete only pods on
        // their node.
        if (verb === 'create' || verb === 'delete') return allowedWithoutReason;
        if (verb !== 'list' && verb !== 'watch') return noOpinion;
        if (selects(asked, 'spec.nodeName', node)) return allowedWithoutReason;
        if (asked.name !== '') return this.#related(node, asked);
        return refuse('can only list/watch pods with spec.nodeName field selector');
      case 'status':
        return verb === 'update' || verb === 'patch' ? allowedWithoutReason : noOpinion;
      case 'eviction':
        return verb === 'create' ? allowedWithoutReason : noOpinion;
      default:
        return noOpinion;
    }
  }
}

/** Upstream lacks this rule. Wherry's kubelet recognizes its cluster by the uid of kube-system. */
function clusterIdentity({ verb, subresource, name }: AuthorizationAttributes): AuthorizationDecision {
  return verb === 'list' && subresource === '' && name === 'kube-system' ? allowedWithoutReason : noOpinion;
}

function ownNode(node: string, { verb, subresource, name }: AuthorizationAttributes): AuthorizationDecision {
  if (subresource === 'status') return verb === 'update' || verb === 'patch' ? allowedWithoutReason : noOpinion;
  if (subresource !== '') return noOpinion;
  // The admission plugin NodeRestriction rejects changes of other nodes.
  if (verb === 'create' || verb === 'update' || verb === 'patch') return allowedWithoutReason;
  if (!readVerbs.has(verb)) return noOpinion;
  if (name === node) return allowedWithoutReason;
  return refuse(
    name === ''
      ? `node '${node}' cannot read all nodes, only its own Node object`
      : `node '${node}' cannot read '${name}', only its own Node object`,
  );
}

function ownLease(node: string, { verb, namespace, name }: AuthorizationAttributes): AuthorizationDecision {
  if (!ownVerbs.has(verb)) return refuse('can only get, create, update, patch, or delete a node lease');
  if (namespace !== leases) return refuse(`can only access leases in the ${JSON.stringify(leases)} system namespace`);
  if (verb !== 'create' && name !== node)
    return refuse('can only access node lease with the same name as the requesting node');
  return allowedWithoutReason;
}

function ownCsiNode(node: string, { verb, subresource, name }: AuthorizationAttributes): AuthorizationDecision {
  if (!ownVerbs.has(verb)) return refuse('can only get, create, update, patch, or delete a CSINode');
  if (subresource !== '') return refuse('cannot authorize CSINode subresources');
  if (verb !== 'create' && name !== node)
    return refuse('can only access CSINode with the same name as the requesting node');
  return allowedWithoutReason;
}

function ownSlices(node: string, asked: AuthorizationAttributes): AuthorizationDecision {
  if (asked.subresource !== '') return refuse('cannot authorize ResourceSlice subresources');
  if (asked.verb === 'create') return allowedWithoutReason;
  if (selects(asked, 'spec.nodeName', node)) return allowedWithoutReason;
  return refuse('can only list/watch/deletecollection resourceslices with nodeName field selector');
}

function selects({ fieldSelector }: AuthorizationAttributes, field: string, value: string): boolean {
  if (fieldSelector === undefined) return false;
  try {
    return parseFieldSelector(fieldSelector).some(
      (term) => term.field === field && term.op === '=' && term.value === value,
    );
  } catch (error) {
    if (error instanceof StatusError) return false;
    throw error;
  }
}

function refuse(reason: string): AuthorizationDecision {
  return { allowed: false, reason };
}

const prefix = 'system:node:';
const group = 'system:nodes';

/** Returns the node name of a kubelet, or undefined for other users. The name is empty for the user `system:node:`. */
export function kubeletNodeName(user: User): string | undefined {
  if (!user.name.startsWith(prefix) || !user.groups.includes(group)) return undefined;
  return user.name.slice(prefix.length);
}
