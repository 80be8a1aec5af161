import type { KubeObject } from '@wherry/apimachinery';
import { formatFieldError, runAtOnce } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { admissionExpressionErrors } from './expression-errors.ts';

const policy = (spec: object): KubeObject => ({ metadata: { name: 'p' }, spec }) as unknown as KubeObject;
const errorsOf = (spec: object): string[] =>
  runAtOnce(admissionExpressionErrors(policy(spec), undefined)).map(formatFieldError);
const first = (expression: string, more: object = {}): string =>
  errorsOf({ validations: [{ expression }], ...more })[0] ?? '';

test('expressions can use the variables that are defined before them', () => {
  const variables = [
    { name: 'replicas', expression: 'object.spec.replicas' },
    { name: 'isLarge', expression: 'variables.replicas > 10' },
  ];
  expect(errorsOf({ variables, validations: [{ expression: 'variables.isLarge' }] })).toEqual([]);
  expect(first('variables.isSmall', { variables })).toContain("1:10: undefined field 'isSmall'");
  expect(first('variables.isLarge + 1 > 2', { variables })).toContain(
    "1:19: found no matching overload for '_+_' applied to '(bool, int)'",
  );
  const [error] = errorsOf({ variables, matchConditions: [{ name: 'm', expression: 'variables.isLarge' }] });
  expect(error).toContain(
    'spec.matchConditions[0].expression: Invalid value: "variables.isLarge": compilation failed: ERROR',
  );
});

test('request, namespaceObject and params have types', () => {
  expect(first('request.user == "a"')).toContain("1:8: undefined field 'user'");
  expect(first('namespaceObject.metadata.labels["a"] == 1')).toContain("'_==_' applied to '(string, int)'");
  expect(first('params.data.x == "a"')).toContain("undeclared reference to 'params'");
  expect(first('params.data.x == "a"', { paramKind: { apiVersion: 'v1', kind: 'ConfigMap' } })).toBe('');
  expect(first('authorizer.group("").resource("pods").check("get").allowed()')).toBe('');
});

test('results have the types that upstream requires', () => {
  expect(first('"teapot"')).toContain('must evaluate to bool but got string');
  expect(errorsOf({ validations: [{ expression: 'true', messageExpression: '1' }] })[0]).toContain(
    'spec.validations[0].messageExpression: Invalid value: "1": must evaluate to string but got int',
  );
  expect(errorsOf({ auditAnnotations: [{ key: 'k', valueExpression: '1' }] })[0]).toContain(
    'must evaluate to one of [string null] but got int',
  );
  const mutation = (text: object): string => errorsOf({ mutations: [text] })[0] ?? '';
  expect(mutation({ applyConfiguration: { expression: '"teapot"' } })).toContain(
    'must evaluate to Object but got string',
  );
  expect(mutation({ jsonPatch: { expression: 'JSONPatch{}' } })).toContain(
    'must evaluate to list(JSONPatch) but got JSONPatch',
  );
  expect(mutation({ jsonPatch: { expression: '[JSONPatch{op: "remove", path: "/a"}]' } })).toBe('');
});

test('an invalid expression is accepted if it is already stored', () => {
  const old = policy({ validations: [{ expression: 'request.user' }] });
  const next = policy({ validations: [{ expression: 'request.user' }, { expression: 'request.group' }] });
  expect(runAtOnce(admissionExpressionErrors(next, old)).map(({ field }) => field)).toEqual([
    'spec.validations[1].expression',
  ]);
});
