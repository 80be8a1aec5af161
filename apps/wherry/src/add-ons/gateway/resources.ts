import type { Resource } from '@wherry/api';
import { any, type KubeObject, list, object, ObjectMeta, optional, string } from '@wherry/apimachinery';
import { customResource } from '@wherry/client';

export const gatewayGroup = 'gateway.networking.k8s.io';

export interface Gateway extends KubeObject {
  spec: { gatewayClassName: string };
  status?: {
    addresses?: { value: string }[];
    conditions?: { type: string; status: string; message?: string; observedGeneration?: number }[];
  };
}

const metadata = optional(ObjectMeta);
const listener = object('', { name: optional(string), allowedRoutes: optional(any) });

/** The schemas have only the lists with keys. Updates need them to find the fields that users have changed. */
export const gateways: Resource<Gateway> = {
  ...customResource<Gateway>({ group: gatewayGroup, version: 'v1', kind: 'Gateway', plural: 'gateways' }),
  schema: object('', {
    metadata,
    spec: optional(object('', { listeners: optional(list(listener, { listType: 'map', mapKeys: ['name'] })) })),
  }),
};

export const gatewayClasses: Resource = {
  ...customResource({
    group: gatewayGroup,
    version: 'v1',
    kind: 'GatewayClass',
    plural: 'gatewayclasses',
    namespaced: false,
  }),
  schema: object('', { metadata }),
};
