import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { applyCommand } from './apply.ts';
import type { AppliedCommand, Command, KeyRef, ResultRef } from './command.ts';
import type { KeyVersion } from './key-index.ts';
import { setAppliedEntry, createState, type State } from './state.ts';
import { VersionValues } from '../testing/version-values.ts';

/**
 * Golden scenarios. Each `> ` line is a command as JSON, with values as text, and the lines below it are its effects.
 * UPDATE_GOLDEN=1 rewrites the files; review the diff.
 */
const folder = new URL('./testdata/apply/', import.meta.url);

describe('apply', () => {
  for (const file of readdirSync(folder)) {
    test(`produces the effects in ${file}`, () => {
      const golden = readFileSync(new URL(file, folder), 'utf8');
      const played = play(golden.split('\n').filter((line) => line.startsWith('> ') || line.startsWith('#')));
      if (process.env['UPDATE_GOLDEN']) writeFileSync(new URL(file, folder), played);
      else expect(played).toBe(golden);
    });
  }

  test('produces the same state from the same commands', () => {
    const lines = readdirSync(folder).flatMap((file) =>
      readFileSync(new URL(file, folder), 'utf8')
        .split('\n')
        .filter((line) => line.startsWith('> ')),
    );
    expect(play(lines)).toBe(play(lines));
  });
});

function play(lines: string[]): string {
  const state = createState();
  const values = new VersionValues();
  const output: string[] = [];
  for (const line of lines) {
    output.push(line);
    if (!line.startsWith('> ')) continue;
    const { at = state.timeMs, ...command } = parse(line.slice(2));
    setAppliedEntry(state, { index: state.appliedIndex + 1, term: 1, timeMs: at });
    const context = { timeMs: at, readValue: (version: KeyVersion) => values.get(version) as Uint8Array };
    const applied = applyCommand(state, command, context);
    for (const { version, value } of applied.changes) values.set(version, value);
    output.push(...print(applied, state), '');
  }
  return output.join('\n');
}

/** `at` is the time of the entry. By default the time does not advance. */
function parse(json: string): Command & { at?: number } {
  return JSON.parse(json, (key, value: unknown) =>
    key === 'value' && typeof value === 'string' ? Buffer.from(value) : value,
  ) as Command & { at?: number };
}

function print({ response, changes, leasesPut, leasesDeleted }: AppliedCommand, state: State): string[] {
  const lines = [`index ${state.appliedIndex} revision ${state.revision} compacted ${state.compactedRevision}`];
  if (response.type === 'txn') {
    lines.push(`  ${response.succeeded ? 'succeeded' : 'failed'} at ${response.revision}`);
    lines.push(...response.results.flatMap((result) => printResult(result, '  ')));
  } else {
    lines.push(`  ${JSON.stringify(response)}`);
  }
  for (const { key, version, previous, value } of changes) {
    const before = previous === undefined ? 'new' : `before ${show(previous)}`;
    lines.push(`  change ${key} ${show(version)} "${Buffer.from(value).toString()}" ${before}`);
  }
  for (const lease of leasesPut) lines.push(`  lease ${JSON.stringify(lease)}`);
  for (const id of leasesDeleted) lines.push(`  lease ${id} deleted`);
  return lines;
}

function printResult(result: ResultRef, indent: string): string[] {
  const refs = (kvs: KeyRef[]): string => `[${kvs.map(({ key, version }) => `${key} ${show(version)}`).join(', ')}]`;
  switch (result.type) {
    case 'put':
      return [`${indent}put ${refs(result.previous === undefined ? [] : [result.previous])}`];
    case 'delete':
      return [`${indent}delete ${refs(result.previous)}`];
    case 'range':
      return [`${indent}range ${refs(result.kvs)} of ${result.count}${result.more ? ', more' : ''}`];
    case 'txn':
      return [
        `${indent}txn ${result.succeeded ? 'succeeded' : 'failed'}`,
        ...result.results.flatMap((each) => printResult(each, `${indent}  `)),
      ];
  }
}

function show({ mod, sub, create, version, lease }: KeyVersion): string {
  if (version === 0) return `@${mod}.${sub} deleted`;
  return `@${mod}.${sub} since ${create} v${version}${lease === 0 ? '' : ` lease ${lease}`}`;
}

const readValue = (): never => {
  throw new Error('there is no value');
};

test('revokes an expired lease only if it has also expired at the time of the log entry', () => {
  const state = createState();
  applyCommand(state, { type: 'leaseGrant', id: 1, ttlSeconds: 2 }, { timeMs: 1000, readValue });
  applyCommand(state, { type: 'leaseRevoke', id: 1, expiredByMs: 9000 }, { timeMs: 2999, readValue });
  expect([...state.leases.keys()]).toEqual([1]);
  applyCommand(state, { type: 'leaseKeepAlive', id: 1 }, { timeMs: 2999, readValue });
  // The lease was renewed after it was found expired and before the command is applied.
  applyCommand(state, { type: 'leaseRevoke', id: 1, expiredByMs: 3000 }, { timeMs: 6000, readValue });
  expect([...state.leases.keys()]).toEqual([1]);
  applyCommand(state, { type: 'leaseRevoke', id: 1, expiredByMs: 5000 }, { timeMs: 5000, readValue });
  expect([...state.leases.keys()]).toEqual([]);
});
