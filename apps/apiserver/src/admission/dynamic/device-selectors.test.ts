import type { KubeObject } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import type { AdmissionRequest, ServerRegistry } from '../plugin.ts';
import { admissionExpressionValidation } from './admission-expression-validation.ts';

const selectors = (expression: string) => [{ cel: { expression } }];

/** The message of the error, or undefined if the object is accepted. */
async function errorOf(kind: string, spec: object, old?: object): Promise<string | undefined> {
  const object = (content: object) => ({ metadata: { name: 'a' }, spec: content }) as unknown as KubeObject;
  const request = {
    served: { resource: { group: 'resource.k8s.io', kind } },
    subresource: '',
    object: object(spec),
    old: old && object(old),
  } as unknown as AdmissionRequest;
  try {
    await admissionExpressionValidation.validate!(request, {} as ServerRegistry);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

const selectorError = (expression: string) => errorOf('DeviceClass', { selectors: selectors(expression) });

test.each([
  'device.driver == "gpu.example.com" && device.attributes["gpu.example.com"].model == "a100"',
  'device.capacity["gpu.example.com"].memory.compareTo(quantity("40Gi")) >= 0',
  'device.attributes["gpu.example.com"].isShared',
  'cel.bind(gpu, device.attributes["gpu.example.com"], gpu.cores > 10 && gpu.version.isGreaterThan(semver("1.0.0")))',
  '"gpu.example.com" in device.attributes && device.allowMultipleAllocations',
])('%s is a valid device selector', async (expression) => {
  expect(await selectorError(expression)).toBeUndefined();
});

test.each([
  ['device.name == "a"', "compilation failed: ERROR: <input>:1:7: undefined field 'name'"],
  ['device.attributes[1]', "found no matching overload for '_[_]' applied to"],
  ['device.capacity["a"].b > 1', "found no matching overload for '_>_' applied to '(kubernetes.Quantity, int)'"],
  ['device.driver', 'must evaluate to bool or the unknown type, not string'],
  ['device.driver ==', "Syntax error: mismatched input '<EOF>'"],
  [`${'[1, 2, 3, 4, 5, 6, 7, 8, 9, 10].all(x, '.repeat(7)}true${')'.repeat(7)}`, 'too complex, exceeds cost limit'],
  [`device.driver == "${'x'.repeat(10_240)}"`, 'Too long: may not be more than 10240 bytes'],
])('%.60s is rejected: %s', async (expression, message) => {
  expect(await selectorError(expression)).toContain(message);
});

test('the selectors of claims and their templates are checked too, and stored ones stay valid', async () => {
  const requests = [{ name: 'a', exactly: { selectors: selectors('device.x') } }];
  expect(await errorOf('ResourceClaim', { devices: { requests } })).toContain(
    'spec.devices.requests[0].exactly.selectors[0].cel.expression: Invalid value: "device.x"',
  );
  const alternatives = [{ name: 'a', firstAvailable: [{ name: 'b', selectors: selectors('device.x') }] }];
  expect(await errorOf('ResourceClaimTemplate', { spec: { devices: { requests: alternatives } } })).toContain(
    'spec.spec.devices.requests[0].firstAvailable[0].selectors[0].cel.expression: Invalid value: "device.x"',
  );
  expect(await errorOf('ResourceClaim', { devices: { requests } }, { devices: { requests } })).toBeUndefined();
});
