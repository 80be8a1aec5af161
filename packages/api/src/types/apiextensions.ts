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
  description: optional(string, 'Description of the documentation.'),
  url: optional(string, 'URL of the documentation.'),
});
export type ExternalDocumentation = Static<typeof ExternalDocumentation>;

export const ValidationRule = object(`${prefix}.ValidationRule`, {
  fieldPath: optional(string, 'Path of the field that an error refers to, relative to the location of the rule.'),
  message: optional(string, 'Message to show if the rule is not met.'),
  messageExpression: optional(
    string,
    'CEL expression for the message to show if the rule is not met. Overrides message.',
  ),
  optionalOldSelf: pointer(
    boolean,
    'Whether to evaluate the rule for new values as well. oldSelf is then a CEL optional.',
  ),
  reason: pointer(
    string,
    'Reason in the response: FieldValueInvalid (the default), FieldValueForbidden, FieldValueRequired or FieldValueDuplicate.',
  ),
  rule: required(
    string,
    'CEL expression that must be true. It can use self, and oldSelf for the value before an update.',
  ),
});
export type ValidationRule = Static<typeof ValidationRule>;

const json: AnySchema & Typed<unknown> = { type: 'any', id: `${prefix}.JSON` };

type Lazy<T> = Schema & Typed<T>;
const nested = (): Lazy<JSONSchemaProps> => JSONSchemaProps;
const nestedList = (doc: string) => recursive(() => list(nested(), { listType: 'atomic' }), doc);
const nestedMap = (doc: string) => recursive(() => map(nested()), doc);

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
  $ref: pointer(string, 'Reference to another schema. It is not allowed in a CustomResourceDefinition.'),
  $schema: optional(string, 'Version of JSON Schema.'),
  additionalItems: optional(orBool, 'Schema of further list items. It is not allowed in a CustomResourceDefinition.'),
  additionalProperties: optional(orBool, 'Schema of the values of a map.'),
  allOf: nestedList('Schemas that the value must match all of.'),
  anyOf: nestedList('Schemas that the value must match at least one of.'),
  default: optional(json, 'Default value of the field.'),
  definitions: nestedMap('Schemas for references. They are not allowed in a CustomResourceDefinition.'),
  dependencies: optional(
    map(orStringArray),
    'Fields or schemas that other fields require. It is not allowed in a CustomResourceDefinition.',
  ),
  description: optional(string, 'Human-readable description of the field.'),
  enum: optional(list(json, { listType: 'atomic' }), 'List of allowed values.'),
  example: optional(json, 'Example of a value.'),
  exclusiveMaximum: optional(boolean, 'Whether the value must be less than maximum, and not equal to it.'),
  exclusiveMinimum: optional(boolean, 'Whether the value must be greater than minimum, and not equal to it.'),
  externalDocs: optional(ExternalDocumentation, 'Further documentation.'),
  format: optional(string, 'Format of a string or number, such as date-time. Unknown formats are ignored.'),
  id: optional(string, 'URI of the schema. It is not allowed in a CustomResourceDefinition.'),
  items: optional(orArray, 'Schema of the items of a list.'),
  maxItems: pointer(int64, 'Maximum number of list items.'),
  maxLength: pointer(int64, 'Maximum length of a string.'),
  maxProperties: pointer(int64, 'Maximum number of fields of an object.'),
  maximum: pointer(double, 'Maximum of a number.'),
  minItems: pointer(int64, 'Minimum number of list items.'),
  minLength: pointer(int64, 'Minimum length of a string.'),
  minProperties: pointer(int64, 'Minimum number of fields of an object.'),
  minimum: pointer(double, 'Minimum of a number.'),
  multipleOf: pointer(double, 'Number that the value must be a multiple of.'),
  not: recursive(nested, 'Schema that the value must not match.'),
  nullable: optional(boolean, 'Whether null is allowed.'),
  oneOf: nestedList('Schemas that the value must match exactly one of.'),
  pattern: optional(string, 'Regular expression (RE2) that a string must match.'),
  patternProperties: nestedMap(
    'Schemas of fields by patterns for their names. They are not allowed in a CustomResourceDefinition.',
  ),
  properties: nestedMap('Schemas of the fields of an object.'),
  required: optional(list(string, { listType: 'atomic' }), 'Names of required fields.'),
  title: optional(string, 'Title of the schema.'),
  type: optional(string, 'Type of the value: object, array, string, integer, number or boolean.'),
  uniqueItems: optional(boolean, 'Whether the items of a list must be different. Only false is allowed.'),
  'x-kubernetes-embedded-resource': optional(
    boolean,
    'Whether the value is a complete Kubernetes object, with apiVersion, kind and metadata.',
  ),
  'x-kubernetes-int-or-string': optional(boolean, 'Whether the value can be an integer or a string.'),
  'x-kubernetes-list-map-keys': optional(
    list(string, { listType: 'atomic' }),
    'Fields that identify the items of a list of type map.',
  ),
  'x-kubernetes-list-type': pointer(
    string,
    'Type of the list, which defines how it is merged: atomic (the default), set or map.',
  ),
  'x-kubernetes-map-type': pointer(
    string,
    'Type of the object, which defines how it is merged: granular (the default) or atomic.',
  ),
  'x-kubernetes-preserve-unknown-fields': pointer(boolean, 'Whether to keep fields that the schema does not define.'),
  'x-kubernetes-validations': optional(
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
    name: required(string, 'Name of the Service.'),
    namespace: required(string, 'Namespace of the Service.'),
    path: pointer(string, 'URL path of the requests.'),
    port: pointer(int32, 'Port of the Service. Defaults to 443.'),
  },
);
export type ApiextensionsServiceReference = Static<typeof ApiextensionsServiceReference>;

export const ApiextensionsWebhookClientConfig = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookClientConfig',
  {
    caBundle: optional(
      bytes,
      "CA bundle for verifying the certificate of the webhook (PEM). Defaults to the root CAs of the apiserver's host.",
    ),
    service: optional(ApiextensionsServiceReference, 'Service of the webhook. Cannot be used together with url.'),
    url: pointer(string, 'HTTPS URL of the webhook. Cannot be used together with service.'),
  },
);
export type ApiextensionsWebhookClientConfig = Static<typeof ApiextensionsWebhookClientConfig>;

export const WebhookConversion = object('io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookConversion', {
  clientConfig: optional(ApiextensionsWebhookClientConfig, 'Address and CA certificate of the webhook.'),
  conversionReviewVersions: required(
    list(string, { listType: 'atomic' }),
    'Versions of ConversionReview that the webhook accepts, in order of preference.',
  ),
});
export type WebhookConversion = Static<typeof WebhookConversion>;

export const CustomResourceConversion = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceConversion',
  {
    strategy: required(string, 'None (only the apiVersion changes) or Webhook (a webhook converts the objects).'),
    webhook: optional(WebhookConversion, 'The webhook for the strategy Webhook.'),
  },
);
export type CustomResourceConversion = Static<typeof CustomResourceConversion>;

export const CustomResourceDefinitionNames = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionNames',
  {
    categories: optional(
      list(string, { listType: 'atomic' }),
      'Groups of resources to which this one belongs, such as `all` for `kubectl get all`.',
    ),
    kind: required(string, 'Kind of the objects, in CamelCase and normally singular.'),
    listKind: optional(string, 'Kind of lists of the objects. The default is the kind followed by List.'),
    plural: required(string, 'Plural name of the resource, in lower case. It is part of the URL path.'),
    shortNames: optional(list(string, { listType: 'atomic' }), 'Short names for kubectl, such as `cm` for configmaps.'),
    singular: optional(string, 'Singular name of the resource. The default is the kind in lower case.'),
  },
);
export type CustomResourceDefinitionNames = Static<typeof CustomResourceDefinitionNames>;

export const CustomResourceColumnDefinition = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceColumnDefinition',
  {
    description: optional(string, 'Description of the column.'),
    format: optional(string, 'Format of the values, as in OpenAPI. kubectl recognizes `name`.'),
    jsonPath: required(string, 'JSON path of the value in the object, such as `.spec.replicas`.'),
    name: required(string, 'Title of the column.'),
    priority: optional(int32, 'Columns with a priority above 0 are only shown with `-o wide`.'),
    type: required(string, 'Type of the values, as in OpenAPI: integer, number, string, boolean or date.'),
  },
);
export type CustomResourceColumnDefinition = Static<typeof CustomResourceColumnDefinition>;

export const CustomResourceValidation = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceValidation',
  {
    openAPIV3Schema: optional(JSONSchemaProps, 'OpenAPI v3 schema of the custom resources. It must be structural.'),
  },
);
export type CustomResourceValidation = Static<typeof CustomResourceValidation>;

export const SelectableField = object('io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.SelectableField', {
  jsonPath: required(string, 'JSON path of a field that field selectors can use, such as `.spec.color`.'),
});
export type SelectableField = Static<typeof SelectableField>;

export const CustomResourceSubresourceScale = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceScale',
  {
    labelSelectorPath: pointer(
      string,
      'JSON path of the label selector as text, which the HorizontalPodAutoscaler needs.',
    ),
    specReplicasPath: required(string, 'JSON path of the desired number of replicas, below `.spec`.'),
    statusReplicasPath: required(string, 'JSON path of the current number of replicas, below `.status`.'),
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
      CustomResourceSubresourceScale,
      'Enables the subresource scale, for `kubectl scale` and the HorizontalPodAutoscaler.',
    ),
    status: optional(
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
      list(CustomResourceColumnDefinition, { listType: 'atomic' }),
      'Columns that `kubectl get` shows in addition to the name. The default is the age.',
    ),
    deprecated: optional(boolean, 'Whether requests for this version return a warning.'),
    deprecationWarning: pointer(string, 'Text of the warning for a deprecated version.'),
    name: required(string, 'Name of the version, such as v1beta1.'),
    schema: optional(CustomResourceValidation, 'Schema of the objects in this version.'),
    selectableFields: optional(list(SelectableField, { listType: 'atomic' }), 'Fields that field selectors can use.'),
    served: required(boolean, 'Whether the API serves this version.'),
    storage: required(
      boolean,
      'Whether objects are stored in this version. This must be true for exactly one version.',
    ),
    subresources: optional(CustomResourceSubresources, 'Subresources of the objects in this version.'),
  },
);
export type CustomResourceDefinitionVersion = Static<typeof CustomResourceDefinitionVersion>;

export const CustomResourceDefinitionSpec = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionSpec',
  {
    conversion: optional(CustomResourceConversion, 'Conversion of objects between the versions.'),
    group: required(
      string,
      'API group of the resource. The name of the CustomResourceDefinition must be `<plural>.<group>`.',
    ),
    names: required(CustomResourceDefinitionNames, 'Names and kind of the resource.'),
    preserveUnknownFields: optional(
      boolean,
      'Must be false. Use x-kubernetes-preserve-unknown-fields in the schema instead.',
    ),
    scope: required(string, 'Cluster or Namespaced.'),
    versions: required(
      list(CustomResourceDefinitionVersion, { listType: 'atomic' }),
      'Versions of the API in which the objects are available.',
    ),
  },
);
export type CustomResourceDefinitionSpec = Static<typeof CustomResourceDefinitionSpec>;

export const CustomResourceDefinitionCondition = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionCondition',
  {
    lastTransitionTime: optional(time, "Time of the last change of the condition's status."),
    message: optional(string, 'Human-readable details about the last change.'),
    observedGeneration: optional(int64, 'Generation of the spec that this condition is based on.'),
    reason: optional(string, 'Machine-readable reason for the last change, in CamelCase.'),
    status: required(string, 'Status of the condition: True, False or Unknown.'),
    type: required(string, 'Type of the condition, such as Established or NamesAccepted.'),
  },
);
export type CustomResourceDefinitionCondition = Static<typeof CustomResourceDefinitionCondition>;

export const CustomResourceDefinitionStatus = object(
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionStatus',
  {
    acceptedNames: alwaysWritten(
      CustomResourceDefinitionNames,
      'Names that the API serves. They can differ from the spec if names conflict with another resource.',
    ),
    conditions: optional(
      list(CustomResourceDefinitionCondition, { listType: 'map', mapKeys: ['type'] }),
      'Current state of the resource, such as whether the API serves it.',
    ),
    observedGeneration: optional(int64, 'Generation of the spec that this status is based on.'),
    storedVersions: optional(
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
    spec: required(CustomResourceDefinitionSpec, 'Desired state of the object.'),
    status: optional(CustomResourceDefinitionStatus, 'Most recently observed state of the object.'),
  },
);
export type CustomResourceDefinition = Static<typeof CustomResourceDefinition>;
