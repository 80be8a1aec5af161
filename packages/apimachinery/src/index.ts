export { clone, deepEqual, semanticEqual, type UnequalParts } from './json.ts';
export { withItemTypes } from './item-types.ts';
export { decode, type Decoded } from './decoding/decode.ts';
export { decodeFailureMessage, strictFailureMessage } from './decoding/decode-errors.ts';
export {
  exactInteger,
  isNumeric,
  jsonInteger,
  parseExactJson,
  parseRoundedJson,
  stringifyRoundedJson,
} from './decoding/exact-json.ts';
export * from './decoding/depth.ts';
export * from './decoding/field-count.ts';
export { shortenText, shortenValue } from './shorten.ts';
export { findDuplicateFields, findUnknownAndDuplicateFields } from './decoding/duplicate-fields.ts';
export * from './field-error.ts';
export { formatGoType, formatGoValue } from './go-format.ts';
export {
  formatFieldSelector,
  matchesFields,
  nameSelector,
  parseFieldSelector,
  type FieldRequirement,
} from './field-selector.ts';
export { jsonPatch, PatchError, PatchTestError, type JsonPatchOperation } from './patch/json-patch.ts';
export type { LabelRequirement } from './label-selector-parser.ts';
export {
  formatLabelRequirements,
  formatLabels,
  formatLabelSelector,
  labelSelectorRequirements,
  matchesEqualitySelector,
  matchesLabelRequirements,
  parseLabelSelector,
  matchesLabelSelector,
  type Labels,
} from './label-selector.ts';
export { createMergePatch, mergePatch } from './patch/merge-patch.ts';
export * from './meta.ts';
export * from './names.ts';
export { getOwn, isMap, setOwn, type JsonMap } from './json.ts';
export * from './quantity.ts';
export * from './schema.ts';
export * from './status.ts';
export { isNamespaceTerminating, logLevelOf, missingResourceOf } from './expected-errors.ts';
export { createStrategicPatch, createThreeWayPatch } from './patch/three-way-patch.ts';
export { strategicMergePatch } from './patch/strategic-merge-patch.ts';
export { runAtOnce, type Steps } from './steps.ts';
export type { StoreIdentity } from './store-identity.ts';
export { isRfc3339Time } from './decoding/decode-scalar.ts';
