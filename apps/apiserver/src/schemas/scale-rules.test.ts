import { formatFieldError } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { scaleFieldErrors } from './scale-rules.ts';

const scale = {
  specReplicasPath: '.spec.count',
  statusReplicasPath: '.status.count',
  labelSelectorPath: '.status.selector',
};

test.each([
  [{ spec: { count: 3 }, status: { count: 0, selector: 'a=b' } }, []],
  [{}, []],
  [{ spec: { count: -1 } }, ['.spec.count: Invalid value: -1: should be a non-negative integer']],
  [
    { spec: { count: 2 ** 31 } },
    ['.spec.count: Invalid value: 2147483648: should be less than or equal to 2147483647'],
  ],
  [
    { spec: { count: '1' } },
    ['.spec.count: Invalid value: 0: .spec.count accessor error: 1 is of the type string, expected int64'],
  ],
  [
    { spec: [{ a: 1 }] },
    [
      '.spec.count: Invalid value: 0: .spec.count accessor error: [map[a:1]] is of the type []interface {}, expected map[string]interface{}',
    ],
  ],
  [
    { status: { selector: 5 } },
    ['.status.selector: Invalid value: "": .status.selector accessor error: 5 is of the type int64, expected string'],
  ],
])('the scale of %j has the errors %j', (object, errors) => {
  expect(scaleFieldErrors(object, scale).map(formatFieldError)).toEqual(errors);
});
