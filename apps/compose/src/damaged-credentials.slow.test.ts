import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { damages, readTree, sampledDamageCases } from '@wherry/harness/file-damage';
import { issueCredentials } from './issue-credentials.ts';

const folder = mkdtempSync(join(tmpdir(), 'wherry-compose-files-'));
afterAll(() => rmSync(folder, { recursive: true }));
const issue = (root: string): Promise<void> => issueCredentials(['apiserver-1', '--', 'node-1'], root);
const backup = join(folder, 'backup');
await issue(backup);
const before = readTree(backup);
const files = Object.keys(before).filter((file) => !file.startsWith('apiserver-1/'));
const keys = files.filter((file) => /^control-plane\/.*(ca\.crt|[cs]a\.key)$/.test(file));

function copyVolumes(): string {
  const root = mkdtempSync(join(folder, 'volumes-'));
  cpSync(backup, root, { recursive: true });
  return root;
}

test.each(sampledDamageCases(files))('Compose keeps its keys if %s is %s', async (file, damage) => {
  const root = copyVolumes();
  const path = join(root, file);
  const warn = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => warn.mockRestore());
  damages[damage](path);
  if (keys.includes(file)) {
    await expect(issue(root)).rejects.toThrow(path);
    cpSync(join(backup, file), path);
  }
  await issue(root);
  if (!keys.includes(file)) expect(warn).toHaveBeenCalledWith(expect.stringContaining(path));
  const after = readTree(root);
  expect(keys.map((key) => after[key])).toEqual(keys.map((key) => before[key]));
});

test('Compose creates no new authority if the whole volume of the control plane is lost', async () => {
  const root = copyVolumes();
  rmSync(join(root, 'control-plane'), { recursive: true });
  await expect(issue(root)).rejects.toThrow('never created again');
});
