import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { mainFileOf } from '../../harness/programs.ts';
import { run, type Result } from '../../harness/run.ts';

export const fixture = (name: string): string => join(import.meta.dirname, 'fixtures', name);
export const operator = (name: string, ...args: string[]): string[] => [
  process.execPath,
  fixture(`${name}-operator.ts`),
  ...args,
];
/** The operators of these tests retry at once, so short times are enough. */
export const quick = { scenario: fixture('orders'), settle: 300, patience: 1_500 };

export function commandLine(flags: readonly string[], command: readonly string[], scenario = quick.scenario): string[] {
  return [
    mainFileOf('wherry'),
    'check-operator',
    scenario,
    '--settle=300ms',
    '--patience=1s',
    ...flags,
    '--',
    ...command,
  ];
}

export function check(...args: Parameters<typeof commandLine>): Promise<Result> {
  return run(process.execPath, commandLine(...args), { timeoutMs: 600_000 });
}

export function folderWith(files: Readonly<Record<string, string>> = {}): string {
  const folder = mkdtempSync(join(tmpdir(), 'check-operator-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}
