import { expect, test } from 'vitest';
import { wherry } from '../../harness/programs.ts';
import { run } from '../../harness/run.ts';

/** Settings that change how existing programs behave. docs/cis.md explains each of them. */
const upToTheUser = ['1.2.3', '1.2.19', '1.2.27', '1.2.30', '4.2.14'];

test('a new cluster passes all other controls of the CIS benchmark', async () => {
  const { code, stdout, stderr } = await run(wherry, ['doctor', '--cis', '-o', 'json']);
  expect([code, stderr]).toEqual([1, '']);
  const results = JSON.parse(stdout) as { id: string; status: string; remedy?: string }[];
  expect(results.length).toBeGreaterThan(100);
  // Other tests may have left pods and roles, which section 5 examines, and run the daemons of 1.3 and 1.4 differently.
  const failed = results.filter(({ id, status }) => status === 'fail' && !/^(5|1\.3|1\.4)\./.test(id));
  expect(failed.map(({ id }) => id)).toEqual(upToTheUser);
  for (const { remedy } of failed) expect(remedy).toMatch(/^wherry settings set /);
});
