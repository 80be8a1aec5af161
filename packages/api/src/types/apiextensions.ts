import {
  alwaysWritten,
  boolean,
  bytes,
  double,
  int32,
  int64,
  list,
  map,
  object,
  objectFields,
  optional,
  pointer,
  recursive,
  required,
  string,
  time,
  type AnySchema,
  type ObjectSchema,
  type Schema,
  type Static,
  type Typed,
} from '@wherry/apimachinery';
import { FieldValueErrorReason } from './enums.ts';

const prefix = 'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1';

/**
 * A JSON schema in a CustomResourceDefinition. The type is written by hand, because TypeScript cannot derive the type
 * of a schema that contains itself.
 */
export interface JSONSchemaProps {
  $ref?: string | undefined;
  $schema?: string | undefined;
  additionalItems?: boolean | JSONSchemaProps | undefined;
  additionalProperties?: boolean | JSONSchemaProps | undefined;
  allOf?: JSONSchemaProps[] | undefined;
  anyOf?: JSONSchemaProps[] | undefined;
  default?: unknown;
  definitions?: Record<string, JSONSchemaProps> | undefined;
  dependencies?: Record<string, JSONSchemaProps | string[]> | undefined;
  description?: string | undefined;
  enum?: unknown[] | undefined;
  example?: unknown;
  exclusiveMaximum?: boolean | undefined;
  exclusiveMinimum?: boolean | undefined;
  externalDocs?: ExternalDocumentation | undefined;
  format?: string | undefined;
  id?: string | undefined;
  items?: JSONSchemaProps | JSONSchemaProps[] | undefined;
  maxItems?: number | undefined;
  maxLength?: number | undefined;
  maxProperties?: number | undefined;
  maximum?: number | undefined;
  minItems?: number | undefined;
  minLength?: number | undefined;
  minProperties?: number | undefined;
  minimum?: number | undefined;
  multipleOf?: number | undefined;
  not?: JSONSchemaProps | undefined;
  nullable?: boolean | undefined;
  oneOf?: JSONSchemaProps[] | undefined;
  pattern?: string | undefined;
  patternProperties?: Record<string, JSONSchemaProps> | undefined;
  properties?: Record<string, JSONSchemaProps> | undefined;
  required?: string[] | undefined;
  title?: string | undefined;
  type?: string | undefined;
  uniqueItems?: boolean | undefined;
  'x-kubernetes-embedded-resource'?: boolean | undefined;
  'x-kubernetes-int-or-string'?: boolean | undefined;
  'x-kubernetes-list-map-keys'?: string[] | undefined;
  'x-kubernetes-list-type'?: string | undefined;
  'x-kubernetes-map-type'?: string | undefined;
  'x-kubernetes-preserve-unknown-fields'?: boolean | undefined;
  'x-kubernetes-validations'?: ValidationRule[] | undefined;
}

export const ExternalDocumentation = object(`${prefix}.ExternalDocumentation`, {
  description: optional(1, string, 'Description of the documentation.'),
  url: optional(2, string, 'URL of the documentation.'),
});
export type ExternalDocumentation = Static<typeof ExternalDocumentation>;

export const ValidationRule = object(`${prefix}.ValidationRule`, {
  fieldPath: optional(5, string, 'Path of the field that an error refers to, relative to the location of the rule.'),
  message: optional(2, string, 'Message to show if the rule is not met.'),
  messageExpression: optional(
    3,
    string,
    'CEL expression for the message to show if the rule is not met. Overrides message.',
  ),
  optionalOldSelf: pointer(
    6,
    boolean,
    'Whether to evaluate the rule for new values as well. oldSelf is then a CEL optional.',
  ),
  reason: pointer(
    4,
    FieldValueErrorReason,
    'Reason in the response: FieldValueInvalid (the default), FieldValueForbidden, FieldValueRequired or FieldValueDuplicate.',
  ),
  rule: required(
    1,
    string,
    'CEL expression that must be true. It can use self, and oldSelf for the value before an update.',
  ),
});
export type ValidationRule = Static<typeof ValidationRule>;

const json: AnySchema & Typed<unknown> = { type: 'any', id: `${prefix}.JSON` };

type Lazy<T> = Schema & Typed<T>;
const nested = (): Lazy<JSONSchemaProps> => JSONSchemaProps;
const nestedList = (number: number, doc: string) =>
  recursive(number, () => list(nested(), { listType: 'atomic' }), doc);
const nestedMap = (number: number, doc: string) => recursive(number, () => map(nested()), doc);

const orBool: AnySchema & Typed<boolean | JSONSchemaProps> = {
  type: 'any',
  id: `${prefix}.JSONSchemaPropsOrBool`,
  oneOf: () => [boolean, nested()],
};
const orArray: AnySchema & Typed<JSONSchemaProps | JSONSchemaProps[]> = {
  type: 'any',
  id: `${prefix}.JSONSchemaPropsOrArray`,
  oneOf: () => [nested(), list(nested())],
};
const orStringArray: AnySchema & Typed<JSONSchemaProps | string[]> = {
  type: 'any',
  id: `${prefix}.JSONSchemaPropsOrStringArray`,
  oneOf: () => [nested(), list(string)],
};

export const JSONSchemaProps: ObjectSchema & Typed<JSONSchemaProps> = object(`${prefix}.JSONSchemaProps`, {
  $ref: pointer(3, string, 'Reference to another schema. It is not allowed in a CustomResourceDefinition.'),
  $schema: optional(2, string, 'Version of JSON Schema.'),
  additionalItems: optional(
    33,
    orBool,
    'Schema of further list items. It is not allowed in a CustomResourceDefinition.',
  ),
  additionalProperties: optional(30, orBool, 'Schema of the values of a map.'),
  allOf: nestedList(25, 'Schemas that the value must match all of.'),
  anyOf: nestedList(27, 'Schemas that the value must match at least one of.'),
  default: optional(8, json, 'Default value of the field.'),
  definitions: nestedMap(34, 'Schemas for references. They are not allowed in a CustomResourceDefinition.'),
  dependencies: optional(
    32,
    map(orStringArray),
    'Fields or schemas that other fields require. It is not allowed in a CustomResourceDefinition.',
  ),
  description: optional(4, string, 'Human-readable description of the field.'),
  enum: optional(20, list(json, { listType: 'atomic' }), 'List of allowed values.'),
  example: optional(36, json, 'Example of a value.'),
  exclusiveMaximum: optional(10, boolean, 'Whether the value must be less than maximum, and not equal to it.'),
  exclusiveMinimum: optional(12, boolean, 'Whether the value must be greater than minimum, and not equal to it.'),
  externalDocs: optional(35, ExternalDocumentation, 'Further documentation.'),
  format: optional(6, string, 'Format of a string or number, such as date-time. Unknown formats are ignored.'),
  id: optional(1, string, 'URI of the schema. It is not allowed in a CustomResourceDefinition.'),
  items: optional(24, orArray, 'Schema of the items of a list.'),
  maxItems: pointer(16, int64, 'Maximum number of list items.'),
  maxLength: pointer(13, int64, 'Maximum length of a string.'),
  maxProperties: pointer(21, int64, 'Maximum number of fields of an object.'),
  maximum: pointer(9, double, 'Maximum of a number.'),
  minItems: pointer(17, int64, 'Minimum number of list items.'),
  minLength: pointer(14, int64, 'Minimum length of a string.'),
  minProperties: pointer(22, int64, 'Minimum number of fields of an object.'),
  minimum: pointer(11, double, 'Minimum of a number.'),
  multipleOf: pointer(19, double, 'Number that the value must be a multiple of.'),
  not: recursive(28, nested, 'Schema that the value must not match.'),
  nullable: optional(37, boolean, 'Whether null is allowed.'),
  oneOf: nestedList(26, 'Schemas that the value must match exactly one of.'),
  pattern: optional(15, string, 'Regular expression (RE2) that a string must match.'),
  patternProperties: nestedMap(
    31,
    'Schemas of fields by patterns for their names. They are not allowed in a CustomResourceDefinition.',
  ),
  properties: nestedMap(29, 'Schemas of the fields of an object.'),
  required: optional(23, list(string, { listType: 'atomic' }), 'Names of required fields.'),
  title: optional(7, string, 'Title of the schema.'),
  type: optional(5, string, 'Type of the value: object, array, string, integer, number or boolean.'),
  uniqueItems: optional(18, boolean, 'Whether the items of a list must be different. Only false is allowed.'),
  'x-kubernetes-embedded-resource': optional(
    39,
    boolean,
    'Whether the value is a complete Kubernetes object, with apiVersion, kind and metadata.',
  ),
  'x-kubernetes-int-or-string': optional(40, boolean, 'Whether the value can be an integer or a string.'),
  'x-kubernetes-list-map-keys': optional(
    41,
    list(string, { listType: 'atomic' }),
    'Fields that identify the items of a list of type map.',
  ),
  'x-kubernetes-list-type': pointer(
    42,
    string,
    'Type of the list, which defines how it is merged: atomic (the default), set or map.',
  ),
  'x-kubernetes-map-type': pointer(
    43,
    string,
    'Type of the object, which defines how it is merged: granular (the default) or atomic.',
  ),
  'x-kubernetes-preserve-unknown-fields': pointer(
    38,
    boolean,
    'Whether to keep fields that the schema does not define.',
  ),
  'x-kubernetes-validations': optional(
    44,
    list(ValidationRule, {
      listType: 'map',
      mapKeys: ['rule'],
      patchStrategy: 'merge',
      patchMergeKey: 'rule',
    }),
    'Validation rules, as CEL expressions.',
  ),
});

export const ApiextensionsServiceReference = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ServiceReference',
  {
    name: required(2, string, 'Name of the Service.'),
    namespace: required(1, string, 'Namespace of the Service.'),
    path: pointer(3, string, 'URL path of the requests.'),
    port: pointer(4, int32, 'Port of the Service. Defaults to 443.'),
  },
);
export type ApiextensionsServiceReference = Static<typeof ApiextensionsServiceReference>;

export const ApiextensionsWebhookClientConfig = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookClientConfig',
  {
    caBundle: optional(
      2,
      bytes,
      "CA bundle for verifying the certificate of the webhook (PEM). Defaults to the root CAs of the apiserver's host.",
    ),
    service: optional(1, ApiextensionsServiceReference, 'Service of the webhook. Cannot be used together with url.'),
    url: pointer(3, string, 'HTTPS URL of the webhook. Cannot be used together with service.'),
  },
);
export type ApiextensionsWebhookClientConfig = Static<typeof ApiextensionsWebhookClientConfig>;

export const WebhookConversion = object('io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookConversion', {
  clientConfig: optional(2, ApiextensionsWebhookClientConfig, 'Address and CA certificate of the webhook.'),
  conversionReviewVersions: required(
    3,
    list(string, { listType: 'atomic' }),
    'Versions of ConversionReview that the webhook accepts, in order of preference.',
  ),
});
export type WebhookConversion = Static<typeof WebhookConversion>;

export const CustomResourceConversion = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceConversion',
  {
    strategy: required(1, string, 'None (only the apiVersion changes) or Webhook (a webhook converts the objects).'),
    webhook: optional(2, WebhookConversion, 'The webhook for the strategy Webhook.'),
  },
);
export type CustomResourceConversion = Static<typeof CustomResourceConversion>;

export const CustomResourceDefinitionNames = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionNames',
  {
    categories: optional(
      6,
      list(string, { listType: 'atomic' }),
      'Groups of resources to which this one belongs, such as `all` for `kubectl get all`.',
    ),
    kind: required(4, string, 'Kind of the objects, in CamelCase and normally singular.'),
    listKind: optional(5, string, 'Kind of lists of the objects. The default is the kind followed by List.'),
    plural: required(1, string, 'Plural name of the resource, in lower case. It is part of the URL path.'),
    shortNames: optional(
      3,
      list(string, { listType: 'atomic' }),
      'Short names for kubectl, such as `cm` for configmaps.',
    ),
    singular: optional(2, string, 'Singular name of the resource. The default is the kind in lower case.'),
  },
);
export type CustomResourceDefinitionNames = Static<typeof CustomResourceDefinitionNames>;

export const CustomResourceColumnDefinition = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceColumnDefinition',
  {
    description: optional(4, string, 'Description of the column.'),
    format: optional(3, string, 'Format of the values, as in OpenAPI. kubectl recognizes `name`.'),
    jsonPath: required(6, string, 'JSON path of the value in the object, such as `.spec.replicas`.'),
    name: required(1, string, 'Title of the column.'),
    priority: optional(5, int32, 'Columns with a priority above 0 are only shown with `-o wide`.'),
    type: required(2, string, 'Type of the values, as in OpenAPI: integer, number, string, boolean or date.'),
  },
);
export type CustomResourceColumnDefinition = Static<typeof CustomResourceColumnDefinition>;

export const CustomResourceValidation = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceValidation',
  {
    openAPIV3Schema: optional(1, JSONSchemaProps, 'OpenAPI v3 schema of the custom resources. It must be structural.'),
  },
);
export type CustomResourceValidation = Static<typeof CustomResourceValidation>;

export const SelectableField = object('io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.SelectableField', {
  jsonPath: required(1, string, 'JSON path of a field that field selectors can use, such as `.spec.color`.'),
});
export type SelectableField = Static<typeof SelectableField>;

export const CustomResourceSubresourceScale = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceScale',
  {
    labelSelectorPath: pointer(
      3,
      string,
      'JSON path of the label selector as text, which the HorizontalPodAutoscaler needs.',
    ),
    specReplicasPath: required(1, string, 'JSON path of the desired number of replicas, below `.spec`.'),
    statusReplicasPath: required(2, string, 'JSON path of the current number of replicas, below `.status`.'),
  },
);
export type CustomResourceSubresourceScale = Static<typeof CustomResourceSubresourceScale>;

export const CustomResourceSubresourceStatus = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceStatus',
  {},
);
export type CustomResourceSubresourceStatus = Static<typeof CustomResourceSubresourceStatus>;

export const CustomResourceSubresources = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresources',
  {
    scale: optional(
      2,
      CustomResourceSubresourceScale,
      'Enables the subresource scale, for `kubectl scale` and the HorizontalPodAutoscaler.',
    ),
    status: optional(
      1,
      CustomResourceSubresourceStatus,
      'Enables the subresource status, which separates updates of the status from all others.',
    ),
  },
);
export type CustomResourceSubresources = Static<typeof CustomResourceSubresources>;

export const CustomResourceDefinitionVersion = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionVersion',
  {
    additionalPrinterColumns: optional(
      6,
      list(CustomResourceColumnDefinition, { listType: 'atomic' }),
      'Columns that `kubectl get` shows in addition to the name. The default is the age.',
    ),
    deprecated: optional(7, boolean, 'Whether requests for this version return a warning.'),
    deprecationWarning: pointer(8, string, 'Text of the warning for a deprecated version.'),
    name: required(1, string, 'Name of the version, such as v1beta1.'),
    schema: optional(4, CustomResourceValidation, 'Schema of the objects in this version.'),
    selectableFields: optional(
      9,
      list(SelectableField, { listType: 'atomic' }),
      'Fields that field selectors can use.',
    ),
    served: required(2, boolean, 'Whether the API serves this version.'),
    storage: required(
      3,
      boolean,
      'Whether objects are stored in this version. This must be true for exactly one version.',
    ),
    subresources: optional(5, CustomResourceSubresources, 'Subresources of the objects in this version.'),
  },
);
export type CustomResourceDefinitionVersion = Static<typeof CustomResourceDefinitionVersion>;

export const CustomResourceDefinitionSpec = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionSpec',
  {
    conversion: optional(9, CustomResourceConversion, 'Conversion of objects between the versions.'),
    group: required(
      1,
      string,
      'API group of the resource. The name of the CustomResourceDefinition must be `<plural>.<group>`.',
    ),
    names: required(3, CustomResourceDefinitionNames, 'Names and kind of the resource.'),
    preserveUnknownFields: optional(
      10,
      boolean,
      'Must be false. Use x-kubernetes-preserve-unknown-fields in the schema instead.',
    ),
    scope: required(4, string, 'Cluster or Namespaced.'),
    versions: required(
      7,
      list(CustomResourceDefinitionVersion, { listType: 'atomic' }),
      'Versions of the API in which the objects are available.',
    ),
  },
);
export type CustomResourceDefinitionSpec = Static<typeof CustomResourceDefinitionSpec>;

export const CustomResourceDefinitionCondition = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionCondition',
  {
    lastTransitionTime: optional(3, time, "Time of the last change of the condition's status."),
    message: optional(5, string, 'Human-readable details about the last change.'),
    observedGeneration: optional(6, int64, 'Generation of the spec that this condition is based on.'),
    reason: optional(4, string, 'Machine-readable reason for the last change, in CamelCase.'),
    status: required(2, string, 'Status of the condition: True, False or Unknown.'),
    type: required(1, string, 'Type of the condition, such as Established or NamesAccepted.'),
  },
);
export type CustomResourceDefinitionCondition = Static<typeof CustomResourceDefinitionCondition>;

export const CustomResourceDefinitionStatus = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionStatus',
  {
    acceptedNames: alwaysWritten(
      2,
      CustomResourceDefinitionNames,
      'Names that the API serves. They can differ from the spec if names conflict with another resource.',
    ),
    conditions: optional(
      1,
      list(CustomResourceDefinitionCondition, { listType: 'map', mapKeys: ['type'] }),
      'Current state of the resource, such as whether the API serves it.',
    ),
    observedGeneration: optional(4, int64, 'Generation of the spec that this status is based on.'),
    storedVersions: optional(
      3,
      list(string, { listType: 'atomic' }),
      'All versions in which objects have ever been stored. Such a version can only be removed from the spec after it is removed here.',
    ),
  },
);
export type CustomResourceDefinitionStatus = Static<typeof CustomResourceDefinitionStatus>;

export const CustomResourceDefinition = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition',
  {
    ...objectFields,
    spec: required(2, CustomResourceDefinitionSpec, 'Desired state of the object.'),
    status: optional(3, CustomResourceDefinitionStatus, 'Most recently observed state of the object.'),
  },
);
export type CustomResourceDefinition = Static<typeof CustomResourceDefinition>;
