import { afterAll, beforeAll, expect, test } from 'vitest';
import { isSoak } from '../../harness/soak.ts';
import { builtInCases } from './built-in-cases.ts';
import { extensionCases } from './extension-cases.ts';
import { MeasuredApiserver } from './measured-apiserver.ts';
import { Scene, times } from './scene.ts';

const cases = [...builtInCases, ...extensionCases];
const maxWaitMs = 1_000;
const maxErrorBytes = 256 * 1024;

let server: MeasuredApiserver;
beforeAll(async () => {
  server = await MeasuredApiserver.start(false);
}, 300_000);
afterAll(() => server[Symbol.asyncDispose]());

test.for(cases.filter(({ isCore }) => isSoak || isCore))(
  '/readyz is answered during $name',
  { timeout: 600_000 },
  async ({ prepare, small = 300, largest, status, largestStatus = status }) => {
    // The first request loads modules.
    await server.send(await prepare(small, await Scene.create(server)));
    await expectShortWait(async () => {
      const result = await server.send(await prepare(largest, await Scene.create(server)));
      expect(result.status, result.text.slice(0, 500)).toBe(largestStatus);
      if (result.status >= 400) expect(result.bytes).toBeLessThan(maxErrorBytes);
    });
  },
);

/** The cases that need the most memory. */
const crowds = [
  'a pod with as many empty containers as are decoded',
  'a policy whose variables are long lists',
  'a PodTemplate with empty containers',
  'a StatefulSet with empty claim templates',
  'server-side apply that replaces all keys',
  'YAML with a long list in brackets',
];

test.for(isSoak ? crowds : crowds.slice(0, 1))(
  '/readyz is answered during many requests with %s',
  { timeout: 1_200_000 },
  async (name) => {
    const { prepare, largest, status } = cases.find((each) => each.name === name)!;
    const request = await prepare(largest, await Scene.create(server));
    await expectShortWait(async () => {
      const answers = await Promise.all(times(isSoak ? 20 : 6, () => server.send(request)));
      expect(new Set(answers.map((answer) => answer.status))).toEqual(new Set([status]));
    });
  },
);

/** The same work needs more CPU time while the machine is busy, so the shortest of three measurements counts. */
async function expectShortWait(send: () => Promise<void>): Promise<void> {
  let shortestMs = Infinity;
  for (let count = 0; count < 3 && shortestMs >= maxWaitMs; count++)
    shortestMs = Math.min(shortestMs, (await server.longestWait(send)).waitMs);
  expect(shortestMs).toBeLessThan(maxWaitMs);
}
