export { compileExpression, compileStoredExpression, type Expression } from './expression.ts';
export { type Environment, type StructDefinition } from './language/environment.ts';
export { CompilationError, CostLimitError } from './language/errors.ts';
export { type EvaluationResult } from './evaluation/program.ts';
export { EvaluationPause, TimeSlices } from './evaluation/state.ts';
export {
  anyType,
  boolType,
  bytesType,
  doubleType,
  durationType,
  dynType,
  formatType,
  intType,
  listTypeOf,
  mapTypeOf,
  optionalTypeOf,
  stringType,
  structType,
  timestampType,
  type CelType,
} from './language/types.ts';
export {
  identityText,
  isMapValue,
  mapEntries,
  markUnordered,
  Optional,
  registerValueClass,
  Timestamp,
  UnsignedInt,
} from './language/values.ts';
export { countValues } from './language/work-cost.ts';
export { parseDuration } from './libraries/conversions.ts';
export { kubernetesEnvironment } from './libraries/index.ts';
