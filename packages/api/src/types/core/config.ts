import {
  boolean,
  bytes,
  map,
  object,
  ObjectMeta,
  optional,
  pointer,
  stored,
  string,
  type Static,
} from '@wherry/apimachinery';

export const ConfigMap = object(
  'io.k8s.api.core.v1.ConfigMap',
  {
    apiVersion: optional(string, 'API group and version of this object.'),
    binaryData: optional(3, map(bytes), 'Binary data, as keys and base64-encoded values.'),
    data: optional(2, map(string), 'Text data, as keys and values.'),
    immutable: pointer(4, boolean, 'Whether the data is protected against changes. This cannot be turned off again.'),
    kind: optional(string, 'Kind of this object.'),
    metadata: stored(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
  },
  { doc: 'Configuration data that pods can use as files or environment variables.' },
);
export type ConfigMap = Static<typeof ConfigMap>;

export const Secret = object(
  'io.k8s.api.core.v1.Secret',
  {
    apiVersion: optional(string, 'API group and version of this object.'),
    data: optional(2, map(bytes), 'Secret data, as keys and base64-encoded values.'),
    immutable: pointer(5, boolean, 'Whether the data is protected against changes. This cannot be turned off again.'),
    kind: optional(string, 'Kind of this object.'),
    metadata: stored(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
    stringData: optional(
      4,
      map(string),
      'Secret data as plain text, for convenience when writing. The server merges it into data and never returns it.',
    ),
    type: optional(3, string, 'Type of the Secret, which defines the required keys. Defaults to Opaque.'),
  },
  { doc: 'Sensitive data, such as passwords and keys, that pods can use as files or environment variables.' },
);
export type Secret = Static<typeof Secret>;
