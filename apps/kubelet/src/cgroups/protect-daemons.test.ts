import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { protectDaemons } from './protect-daemons.ts';

const mib = 2 ** 20;
const stat = `anon ${200 * mib}\nfile ${900 * mib}\npagetables ${5 * mib}\nslab_reclaimable ${50 * mib}\n`;

function protectedMib(slice: string, memoryStat?: string): number | undefined {
  const root = mkdtempSync(`${tmpdir()}/protect-`);
  onTestFinished(() => rmSync(root, { recursive: true }));
  const folder = `${root}/sys/fs/cgroup/${slice}`;
  for (const path of [folder, `${root}/proc/self`]) mkdirSync(path, { recursive: true });
  writeFileSync(`${root}/proc/self/cgroup`, `0::/${slice}/wherry-kubelet.service\n`);
  if (memoryStat !== undefined) writeFileSync(`${folder}/memory.stat`, memoryStat);
  protectDaemons(root);
  return existsSync(`${folder}/memory.min`) ? Number(readFileSync(`${folder}/memory.min`, 'utf8')) / mib : undefined;
}

test.each(['apiserver', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'])(
  'the slice of the %s keeps its own memory and its code, but not all its caches',
  (daemon) => {
    const unit = readFileSync(`deploy/systemd/${daemon}.service`, 'utf8');
    expect(protectedMib(/^Slice=(.*)/m.exec(unit)![1]!, stat)).toBe(285);
  },
);

test('a slice of the host, and one without the memory controller, are left alone', () => {
  expect(protectedMib('system.slice', stat)).toBeUndefined();
  expect(protectedMib('wherry.slice')).toBeUndefined();
});
