import {
  alwaysWritten,
  boolean,
  int64,
  list,
  map,
  object,
  objectFields,
  optional,
  pointer,
  required,
  stored,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';

export const BoundObjectReference = object('io.k8s.api.authentication.v1.BoundObjectReference', {
  apiVersion: optional(2, string, 'API version of the object.'),
  kind: optional(1, string, 'Kind of the object: Pod, Secret or Node.'),
  name: optional(3, string, 'Name of the object.'),
  uid: optional(4, string, 'UID of the object.'),
});
export type BoundObjectReference = Static<typeof BoundObjectReference>;

export const TokenRequestSpec = object('io.k8s.api.authentication.v1.TokenRequestSpec', {
  attestations: optional(5, map(list(string)), 'Additional claims of a token for an admission webhook.'),
  audiences: optional(
    1,
    list(string, { listType: 'atomic' }),
    'Intended recipients of the token. By default, the apiserver.',
  ),
  boundObjectRef: optional(
    3,
    BoundObjectReference,
    'Object that the token is bound to. The token becomes invalid when the object is deleted.',
  ),
  expirationSeconds: pointer(
    4,
    int64,
    'Requested lifetime of the token in seconds. The server may choose another lifetime.',
  ),
});
export type TokenRequestSpec = Static<typeof TokenRequestSpec>;

export const TokenRequestStatus = object('io.k8s.api.authentication.v1.TokenRequestStatus', {
  expirationTimestamp: optional(2, time, 'Time when the token expires.'),
  token: alwaysWritten(1, string, 'The issued token.'),
});
export type TokenRequestStatus = Static<typeof TokenRequestStatus>;

export const TokenRequest = object('io.k8s.api.authentication.v1.TokenRequest', {
  ...objectFields,
  spec: stored(2, TokenRequestSpec, 'Desired state of the object.'),
  status: optional(3, TokenRequestStatus, 'Most recently observed state of the object.'),
});
export type TokenRequest = Static<typeof TokenRequest>;

export const TokenReviewSpec = object('io.k8s.api.authentication.v1.TokenReviewSpec', {
  audiences: optional(
    2,
    list(string, { listType: 'atomic' }),
    'Audiences of which the token must have at least one. By default, those of the apiserver.',
  ),
  token: required(1, string, 'The bearer token to check.'),
});
export type TokenReviewSpec = Static<typeof TokenReviewSpec>;

export const UserInfo = object('io.k8s.api.authentication.v1.UserInfo', {
  extra: optional(4, map(list(string)), 'Additional information from the authenticator.'),
  groups: optional(3, list(string, { listType: 'atomic' }), 'Groups of the user.'),
  uid: optional(
    2,
    string,
    'Unique ID of the user, which distinguishes users who have the same name at different times.',
  ),
  username: optional(1, string, 'Name of the user.'),
});
export type UserInfo = Static<typeof UserInfo>;

export const TokenReviewStatus = object('io.k8s.api.authentication.v1.TokenReviewStatus', {
  audiences: optional(4, list(string, { listType: 'atomic' }), 'Requested audiences that the token has.'),
  authenticated: optional(1, boolean, 'Whether the token belongs to a known user.'),
  error: optional(3, string, 'Reason why the token could not be checked.'),
  user: optional(2, UserInfo, 'The user that the token belongs to.'),
});
export type TokenReviewStatus = Static<typeof TokenReviewStatus>;

export const TokenReview = object('io.k8s.api.authentication.v1.TokenReview', {
  ...objectFields,
  spec: required(2, TokenReviewSpec, 'Desired state of the object.'),
  status: optional(3, TokenReviewStatus, 'Most recently observed state of the object.'),
});
export type TokenReview = Static<typeof TokenReview>;

export const SelfSubjectReviewStatus = object('io.k8s.api.authentication.v1.SelfSubjectReviewStatus', {
  userInfo: optional(1, UserInfo, 'The user who sent the request.'),
});
export type SelfSubjectReviewStatus = Static<typeof SelfSubjectReviewStatus>;

export const SelfSubjectReview = object('io.k8s.api.authentication.v1.SelfSubjectReview', {
  ...objectFields,
  status: optional(2, SelfSubjectReviewStatus, 'Most recently observed state of the object.'),
});
export type SelfSubjectReview = Static<typeof SelfSubjectReview>;
