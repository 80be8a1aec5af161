import { isInUserNamespace } from '@wherry/host';
import { expect, test } from 'vitest';
import type { CriFacts } from '../../runtimes/engine-facts.ts';
import { healthyHost } from '../../testing/healthy-host.ts';
import type { ContainerFacts } from '../facts/gather-container.ts';
import type { HostFacts } from '../facts/host-facts.ts';
import { evaluateHost } from '../host/evaluate-host.ts';

// These values are from containers of LXC 6.0.
const privileged = {
  capabilities: 0x1fcfdfcffffn,
  isInUserNamespace: isInUserNamespace('         0          0 4294967295\n'),
};
const unprivileged = {
  capabilities: 0x1ffffffffffn,
  isInUserNamespace: isInUserNamespace('         0     100000      65536\n'),
};

function problems(host: Partial<HostFacts>, changes: Partial<ContainerFacts> = {}) {
  const container = { allowsNesting: true, hasLxcfs: true, sendBufferBytes: 4_194_304, ...changes };
  return evaluateHost({ ...healthyHost, ...host, container }, 'control-plane').filter(({ ok }) => !ok);
}

test('a container without nesting gets the line of its configuration', () => {
  expect(problems(unprivileged, { allowsNesting: false })).toMatchObject([
    { fatal: true, remedy: expect.stringMatching(/features: nesting=1.*allow_nesting = 1.*security.nesting=true/) },
  ]);
});

test('br_netfilter must be loaded, even if the container sees the file of the module', () => {
  expect(problems({ ...privileged, sysctls: {} })).toMatchObject([
    { fatal: true, remedy: expect.stringContaining('on the outer host, run "modprobe br_netfilter"') },
  ]);
});

test('the default netlink buffer limits only an unprivileged container', () => {
  expect(problems(privileged, { sendBufferBytes: 212_992 })).toEqual([]);
  expect(problems(unprivileged, { sendBufferBytes: 212_992 })).toMatchObject([
    { fatal: false, problem: expect.stringContaining('about 50 Services') },
  ]);
});

test('a container without lxcfs gets a warning', () => {
  expect(problems(privileged, { hasLxcfs: false })).toMatchObject([{ check: 'lxcfs', fatal: false }]);
});

test('containerd must restrict OOM scores in a user namespace, although root has all capabilities', () => {
  const engine = { answers: true, cri: { name: 'containerd', containerd: { restrictsOomScores: false } } } as CriFacts;
  const withContainerd = { engine, programs: { ...healthyHost.programs, ctr: true } };
  expect(problems({ ...privileged, ...withContainerd })).toEqual([]);
  expect(problems({ ...unprivileged, ...withContainerd })).toMatchObject([
    { fatal: true, remedy: expect.stringContaining('restrict_oom_score_adj = true') },
  ]);
});
