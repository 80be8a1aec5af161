import {
  boolean,
  int32,
  int64,
  object,
  optional,
  pointer,
  quantity,
  required,
  string,
  type Static,
} from '@wherry/apimachinery';
import { inLocalObjectReference } from '../numbering.ts';

export const ConfigMapKeySelector = object(
  'io.k8s.api.core.v1.ConfigMapKeySelector',
  {
    key: required(2, string, 'Key in the ConfigMap.'),
    name: optional(inLocalObjectReference(1), string, 'Name of the ConfigMap.'),
    optional: pointer(3, boolean, 'Whether the ConfigMap or the key may be missing.'),
  },
  { mapType: 'atomic' },
);
export type ConfigMapKeySelector = Static<typeof ConfigMapKeySelector>;

export const ObjectFieldSelector = object(
  'io.k8s.api.core.v1.ObjectFieldSelector',
  {
    apiVersion: optional(1, string, 'API version that the field path refers to. Defaults to v1.'),
    fieldPath: required(2, string, 'Path of the field, such as metadata.name.'),
  },
  { mapType: 'atomic' },
);
export type ObjectFieldSelector = Static<typeof ObjectFieldSelector>;

export const FileKeySelector = object(
  'io.k8s.api.core.v1.FileKeySelector',
  {
    key: required(3, string, 'Name of the variable in the file.'),
    optional: pointer(4, boolean, 'Whether the file or the variable may be missing.'),
    path: required(2, string, 'Path of the file in the volume.'),
    volumeName: required(1, string, 'Name of the volume with the file.'),
  },
  { mapType: 'atomic' },
);
export type FileKeySelector = Static<typeof FileKeySelector>;

export const ResourceFieldSelector = object(
  'io.k8s.api.core.v1.ResourceFieldSelector',
  {
    containerName: optional(
      1,
      string,
      'Name of the container. Required for volumes, optional for environment variables.',
    ),
    divisor: optional(3, quantity, 'Unit of the value, such as 1Mi. Defaults to 1.'),
    resource: required(2, string, 'Resource request or limit, such as limits.cpu.'),
  },
  { mapType: 'atomic' },
);
export type ResourceFieldSelector = Static<typeof ResourceFieldSelector>;

export const SecretKeySelector = object(
  'io.k8s.api.core.v1.SecretKeySelector',
  {
    key: required(2, string, 'Key in the Secret.'),
    name: optional(inLocalObjectReference(1), string, 'Name of the Secret.'),
    optional: pointer(3, boolean, 'Whether the Secret or the key may be missing.'),
  },
  { mapType: 'atomic' },
);
export type SecretKeySelector = Static<typeof SecretKeySelector>;

export const LocalObjectReference = object(
  'io.k8s.api.core.v1.LocalObjectReference',
  {
    name: optional(1, string, 'Name of the object, which must be in the same namespace.'),
  },
  { mapType: 'atomic' },
);
export type LocalObjectReference = Static<typeof LocalObjectReference>;

export const KeyToPath = object('io.k8s.api.core.v1.KeyToPath', {
  key: required(1, string, 'Key to write to a file.'),
  mode: pointer(3, int32, 'Permission bits of the file. Defaults to defaultMode of the volume.'),
  path: required(2, string, 'Relative path of the file in the volume.'),
  user: pointer(4, int64, 'ID of the user who owns the file. The default is defaultUser of the volume.'),
});
export type KeyToPath = Static<typeof KeyToPath>;

export const TypedLocalObjectReference = object(
  'io.k8s.api.core.v1.TypedLocalObjectReference',
  {
    apiGroup: pointer(1, string, 'API group of the object. It is empty for the core group.'),
    kind: required(2, string, 'Kind of the object.'),
    name: required(3, string, 'Name of the object.'),
  },
  { mapType: 'atomic' },
);
export type TypedLocalObjectReference = Static<typeof TypedLocalObjectReference>;

export const TypedObjectReference = object('io.k8s.api.core.v1.TypedObjectReference', {
  apiGroup: pointer(1, string, 'API group of the object. It is empty for the core group.'),
  kind: required(2, string, 'Kind of the object.'),
  name: required(3, string, 'Name of the object.'),
  namespace: pointer(4, string, 'Namespace of the object. The default is the namespace of the reference.'),
});
export type TypedObjectReference = Static<typeof TypedObjectReference>;

export const ObjectReference = object(
  'io.k8s.api.core.v1.ObjectReference',
  {
    apiVersion: optional(5, string, 'API group and version of the object.'),
    fieldPath: optional(7, string, 'Part of the object that is referred to, such as spec.containers{name}.'),
    kind: optional(1, string, 'Kind of the object.'),
    name: optional(3, string, 'Name of the object.'),
    namespace: optional(2, string, 'Namespace of the object.'),
    resourceVersion: optional(6, string, 'Resource version of the object.'),
    uid: optional(4, string, 'UID of the object.'),
  },
  { mapType: 'atomic' },
);
export type ObjectReference = Static<typeof ObjectReference>;
