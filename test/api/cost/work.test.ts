import { afterAll, beforeAll, expect, test } from 'vitest';
import { builtInCases } from './built-in-cases.ts';
import { extensionCases } from './extension-cases.ts';
import { MeasuredApiserver } from './measured-apiserver.ts';
import { Scene, type Case } from './scene.ts';
import type { Work } from './work-counter.ts';

let server: MeasuredApiserver;
beforeAll(async () => {
  server = await MeasuredApiserver.start(true);
}, 300_000);
afterAll(() => server[Symbol.asyncDispose]());

/** Sorting and the growth of lists and maps make ten times the input a little more than ten times the work. */
const maxFactor = 20;
/** The work that timers and controllers of the apiserver can do during a request, about ten milliseconds. */
const background: Work = { blocks: 300_000, items: 300_000, bytes: 20_000_000 };

async function workOf({ prepare, status }: Case, size: number): Promise<Work> {
  const request = await prepare(size, await Scene.create(server));
  const { result, work } = await server.countWork(() => server.send(request));
  expect(result.status, result.text.slice(0, 500)).toBe(status);
  return work;
}

test.for([...builtInCases, ...extensionCases])(
  'the work for $name grows no faster than the input',
  { timeout: 300_000 },
  async (testCase) => {
    const { small = 300 } = testCase;
    // The first request loads modules.
    await server.send(await testCase.prepare(small, await Scene.create(server)));
    const [once, tenfold] = [await workOf(testCase, small), await workOf(testCase, 10 * small)];
    expect(once.blocks).toBeGreaterThan(0);
    for (const measure of ['blocks', 'items', 'bytes'] as const)
      expect(tenfold[measure], measure).toBeLessThan(maxFactor * once[measure] + background[measure]);
  },
);
