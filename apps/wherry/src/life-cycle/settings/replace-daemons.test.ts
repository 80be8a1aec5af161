import { expect, test } from 'vitest';
import type { Component } from '../../config/host.ts';
import { replaceDaemons } from './replace-daemons.ts';

const daemon = (name: string, ...args: string[]): Component => ({ name, args, health: { url: '', path: '' } });
const before = [daemon('apiserver', '--a=1'), daemon('scheduler', '--b=1'), daemon('kubelet', '--c=1')];
const after = [daemon('apiserver', '--a=2'), daemon('scheduler', '--b=2'), daemon('kubelet', '--c=1')];

/** Records each start. Daemons with the given flag fail. */
function recorder(broken?: string): { started: string[]; run: (component: Component) => Promise<void> } {
  const started: string[] = [];
  const run = async ({ name, args }: Component): Promise<void> => {
    started.push(`${name} ${args.join(' ')}`);
    if (broken !== undefined && args.includes(broken)) throw new Error('it ended');
  };
  return { started, run };
}

test('restarts only the daemons whose flags have changed, in their order', async () => {
  const { started, run } = recorder();
  expect(await replaceDaemons(before, after, run)).toEqual(['apiserver', 'scheduler']);
  expect(started).toEqual(['apiserver --a=2', 'scheduler --b=2']);
});

test('restores the old flags of all daemons if one of them does not work with the new ones', async () => {
  const { started, run } = recorder('--b=2');
  await expect(replaceDaemons(before, after, run)).rejects.toThrow(
    'scheduler does not work with these settings, so nothing was changed: it ended',
  );
  expect(started).toEqual(['apiserver --a=2', 'scheduler --b=2', 'scheduler --b=1', 'apiserver --a=1']);
});

test('reports both errors if the old flags do not work either', async () => {
  const run = async ({ args }: Component): Promise<void> => {
    throw new Error(`bad ${args.join()}`);
  };
  await expect(replaceDaemons(before, after, run)).rejects.toThrow(/neither.*bad --a=1\n.*bad --a=2/);
});
