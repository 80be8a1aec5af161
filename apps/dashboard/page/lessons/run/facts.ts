import { explainConnection } from '@wherry/diagnosis';
import { discover } from '../../client/discovery.ts';
import { listObjects } from '../../client/objects.ts';
import { request } from '../../client/request.ts';
import type { ResourceType } from '../../client/resource.ts';
import { readCluster } from '../../diagnosis/read-cluster.ts';
import { pods } from '../../picture/source/sandbox.ts';
import { ExpressionError, type Facts } from '../format/expression.ts';

/** The kinds of the last discovery. It is repeated for an unknown name, because a lesson can define kinds. */
let types: readonly ResourceType[] = [];

/** Answers the questions of expressions with requests to the cluster. */
export function factsOf(namespace: string): Facts {
  return {
    async list(kind, labelSelector) {
      const type = await findType(kind);
      const { items } = await listObjects(type, { namespace: type.namespaced ? namespace : undefined, labelSelector });
      return items;
    },

    async can(serviceAccount, verb, resourceName) {
      const { group, plural: resource } = await findType(resourceName);
      const spec = {
        user: `system:serviceaccount:${namespace}:${serviceAccount}`,
        groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`],
        resourceAttributes: { namespace, verb, group, resource },
      };
      const apiVersion = 'authorization.k8s.io/v1';
      const path = `/apis/${apiVersion}/namespaces/${encodeURIComponent(namespace)}/localsubjectaccessreviews`;
      const body = { apiVersion, kind: 'LocalSubjectAccessReview', metadata: { namespace }, spec };
      return (await request<{ status: { allowed: boolean } }>('POST', path, { body })).status.allowed;
    },

    async reaches(labelSelector, to) {
      const { items } = await listObjects(pods, { namespace, labelSelector });
      const client = items.find(({ metadata }) => metadata.deletionTimestamp === undefined);
      if (client === undefined) return false;
      const from = { namespace, name: client.metadata.name };
      return explainConnection(await readCluster(namespace), { from, to }).allowed;
    },
  };
}

async function findType(name: string): Promise<ResourceType> {
  const hasName = ({ plural, kind, group, shortNames }: ResourceType): boolean =>
    [plural, kind.toLowerCase(), `${plural}.${group}`, ...shortNames].includes(name.toLowerCase());
  if (!types.some(hasName)) types = await discover();
  const type = types.find(hasName);
  if (type === undefined) throw new ExpressionError(`the cluster has no kind ${JSON.stringify(name.slice(0, 60))}`);
  return type;
}
