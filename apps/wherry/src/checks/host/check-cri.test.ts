import { expect, test } from 'vitest';
import type { CriFacts, RuntimeFacts } from '../../runtimes/engine-facts.ts';
import type { HostFacts } from '../facts/host-facts.ts';
import { checkCniPlugins, checkCri } from './check-cri.ts';

const containerd = (folder: string): CriFacts =>
  ({
    answers: true,
    cri: {
      name: 'containerd',
      version: '1.7.24',
      containerd: { cniPluginFolders: [folder], restrictsOomScores: false },
    },
  }) as unknown as CriFacts;
const docker = { answers: true } as RuntimeFacts;
const inDebiansFolder = (path: string): boolean => path.startsWith('/usr/lib/cni/');

test('the built-in network needs plugins only with a CRI runtime, in the folder that it reads', () => {
  expect(checkCniPlugins(docker, 'vxlan', () => false)).toEqual([]);
  expect(checkCniPlugins(containerd('/usr/lib/cni'), 'vxlan', inDebiansFolder)).toMatchObject([{ ok: true }]);
  expect(checkCniPlugins(containerd('/opt/cni/bin'), 'vxlan', inDebiansFolder)).toMatchObject([
    { ok: false, fatal: true, remedy: expect.stringContaining('set bin_dir = "/usr/lib/cni"') },
  ]);
});

test('an add-on gives a warning if containerd would not find its plugins', () => {
  expect(checkCniPlugins(docker, 'none', inDebiansFolder)).toMatchObject([{ ok: true }]);
  expect(checkCniPlugins(containerd('/usr/lib/cni'), 'none', inDebiansFolder)).toMatchObject([
    { ok: false, fatal: false, problem: expect.stringContaining('install theirs in /opt/cni/bin') },
  ]);
});

test('an installed add-on other than Flannel does not need the bridge plugin', () => {
  const hasFiles =
    (...paths: string[]) =>
    (path: string) =>
      paths.includes(path);
  const calico = hasFiles('/opt/cni/bin/calico', '/opt/cni/bin/loopback');
  expect(checkCniPlugins(containerd('/opt/cni/bin'), 'none', calico, ['calico'])).toMatchObject([
    { ok: true, found: 'in /opt/cni/bin' },
  ]);
  expect(checkCniPlugins(docker, 'none', hasFiles('/opt/cni/bin/flannel'), ['flannel'])).toMatchObject([{ ok: false }]);
});

test('containerd needs ctr, and a setting on a host that cannot lower OOM scores', () => {
  const check = (ctr: boolean, canLower: boolean) =>
    checkCri(containerd('').cri, { programs: { ctr } } as unknown as HostFacts, canLower);
  expect(check(true, true).ok).toBe(true);
  expect(check(false, true).problem).toContain('ctr is not on PATH');
  expect(check(true, false).remedy).toContain('restrict_oom_score_adj = true');
});

test('CRI-O needs podman, and the plugins in a folder that it reads', () => {
  const crio = {
    answers: true,
    cri: { name: 'cri-o', crio: { cniPluginFolders: ['/opt/cni/bin'] } },
  } as unknown as CriFacts;
  expect(checkCri(crio.cri, { programs: {} } as HostFacts, true).problem).toContain('podman is not on PATH');
  expect(checkCniPlugins(crio, 'vxlan', inDebiansFolder)).toMatchObject([
    { ok: false, fatal: true, remedy: expect.stringContaining('add "/usr/lib/cni" to plugin_dirs') },
  ]);
});
