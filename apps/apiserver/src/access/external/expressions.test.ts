import { expect, test } from 'vitest';
import { compileConfigured } from './expressions.ts';

const variables = {
  claims: { 'user-name': 'ann', 'k8s.io': [{ namespace: 'shop' }], a__b: 'c' },
  user: { extra: { 'example.com/team': ['red'] } },
};

test.for([
  ['claims', 'claims.user__dash__name + claims["user-name"]', 'annann'],
  ['claims', 'claims.k8s__dot__io[0].__namespace__', 'shop'],
  ['claims', 'claims.a__underscores__b + claims.a__b', 'cc'],
  ['claims', 'has(claims.user__dash__name) && !has(claims.user__dot__name) && size(claims) == 3', true],
  ['user', 'user.extra.example__dot__com__slash__team[0]', 'red'],
] as const)('escaped names are found in %s: %s', ([variable, text, value]) => {
  expect(compileConfigured(text, { field: 'f', variable, isCondition: false }, [])?.evaluate(variables)).toBe(value);
});
