export { checkOperator } from './check-operator.ts';
export { CheckInputError, type CheckOperatorOptions } from './options.ts';
export type { CheckReport, PlanResult, StateDifference } from './report.ts';
