// The results of commands for a user who has started a cluster with sudo. The tests run in their order.
import { existsSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually, waitMs } from '../../harness/wait.ts';
import { homeOf, resetHomes, startLine } from '../accounts.ts';
import type { Outcome } from '../rules/outcome.ts';

const sudo = 'sudo env "PATH=$PATH"';

function type(line: string): Promise<Outcome> {
  return startLine('user', line).outcome({ totalMs: waitMs * 3 });
}

async function outputOf(line: string): Promise<string> {
  const { code, output } = await type(line);
  expect(code, output).toBe(0);
  return output;
}

beforeAll(async () => {
  await resetHomes();
  await outputOf(`${sudo} wherry up`);
});
afterAll(() => outputOf(`${sudo} wherry down`));

test('status shows what the API knows, and the command that shows more', async () => {
  const output = await outputOf('wherry status');
  expect(output).toMatch(/^NODES\n.*\n +sandbox +yes /m);
  expect(output).toContain('STORE\n  not checked');
  expect(await outputOf(output.trimEnd().split('\n').at(-1)!)).toMatch(/^STORE\n.*\n.* leader /m);
});

test('doctor fails nothing that only root can see', async () => {
  expect(await outputOf('wherry doctor')).not.toMatch(/FAIL|another process/);
});

test('the private files of the host stay private', async () => {
  await outputOf('wherry addon list && wherry user list && wherry token list');
  expect(
    await outputOf("find /etc/wherry -readable '(' -name '*.key' -o -name '*.kubeconfig' -o -name '*.json' ')'"),
  ).toBe('');
});

test("a command of the host never works on another cluster of the user's kubeconfig", async () => {
  const play = startLine('user', 'wherry play --data-dir=other --json');
  try {
    await eventually(() => expect(play.output).toContain('"kubeconfig"'));
    const other = `${homeOf('user')}/work/other/kubeconfig`;
    const server = await outputOf(
      `wherry config view --kubeconfig=${other} -o 'jsonpath={.clusters[0].cluster.server}'`,
    );
    await outputOf(`cp ~/.kube/config own && sed 's/wherry/other/' ${other} > renamed`);
    await outputOf('KUBECONFIG=renamed:own wherry config view --flatten > ~/.kube/config');
    expect(await outputOf('wherry cluster-info')).toContain(server);

    const token = (await outputOf('wherry token create')).trim();
    expect(await outputOf(`${sudo} wherry token list`)).toContain(token);
    expect(await outputOf(`wherry token list --kubeconfig=${other}`)).not.toContain(token);

    await outputOf(`cp ${other} ~/.kube/config`);
    for (const line of ['wherry token create --ttl=1h', 'wherry status'])
      expect(await type(line)).toMatchObject({ code: 1, output: expect.stringContaining(`\n  ${sudo} ${line}\n`) });
  } finally {
    await play.outcome({ totalMs: 0 });
    await type('cp own ~/.kube/config');
  }
});

test('down runs to its end although the reader of its output has gone', async () => {
  await outputOf(`${sudo} wherry backup demo.backup`);
  await outputOf(`${sudo} wherry down 2>&1 | head -1`);
  expect(existsSync('/etc/wherry')).toBe(false);
});

test('the demo of a restored cluster runs', async () => {
  await outputOf(`${sudo} wherry down && ${sudo} wherry restore demo.backup`);
  // The restored pods have the status of the backup at first, so only a new container proves anything.
  await eventually(() => outputOf('wherry exec deployment/demo -- hostname'));
});
