import { request } from './request.ts';

/** The resourceAttributes of a SelfSubjectAccessReview. */
export interface Permission {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource?: string;
  readonly namespace?: string;
  readonly name?: string;
}

export interface Decision {
  readonly allowed: boolean;
  readonly reason?: string;
}

/** Asks the apiserver whether the user has a permission. */
export async function reviewAccess(permission: Permission): Promise<Decision> {
  const path = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
  const spec = { resourceAttributes: permission };
  const body = { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec };
  return (await request<{ status: Decision }>('POST', path, { body })).status;
}

export async function isAllowed(permission: Permission): Promise<boolean> {
  return (await reviewAccess(permission)).allowed;
}
