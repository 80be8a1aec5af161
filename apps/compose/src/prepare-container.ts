import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';

const cgroups = '/sys/fs/cgroup';

/**
 * Prepares this container for a Docker engine. It makes the kernel settings and cgroups writable, which are read-only
 * in containers without `privileged`.
 */
export function prepareNodeContainer(): void {
  // Mount propagation makes volumes that the kubelet mounts visible to the containers of the engine, and vice versa.
  mount('--make-rshared', '/');
  for (const { path, type, options } of readMounts()) {
    if (!options.includes('ro')) continue;
    if (path === '/sys' || path === '/proc/sys') mount('-o', 'remount,rw', path);
    // `bind` changes only this mount. Without it, the cgroups of the host would be remounted.
    else if (/^cgroup2?$/.test(type)) mount('-o', 'remount,bind,rw', path);
  }
  if (existsSync(`${cgroups}/cgroup.controllers`)) delegateControllers();
}

/**
 * Makes cgroup controllers available to the containers of the engine. In cgroup v2, a group that delegates controllers
 * must not contain processes, so the processes of this container move to a child group.
 */
function delegateControllers(): void {
  const own = `${cgroups}/node`;
  mkdirSync(own, { recursive: true });
  for (const pid of readFileSync(`${cgroups}/cgroup.procs`, 'utf8').split('\n').filter(Boolean)) {
    writeFileSync(`${own}/cgroup.procs`, pid);
  }
  for (const controller of readFileSync(`${cgroups}/cgroup.controllers`, 'utf8').trim().split(' ').filter(Boolean)) {
    writeFileSync(`${cgroups}/cgroup.subtree_control`, `+${controller}`);
  }
}

function readMounts(): { path: string; type: string; options: string[] }[] {
  const lines = readFileSync('/proc/self/mounts', 'utf8').split('\n').filter(Boolean);
  return lines.map((line) => {
    const [, path = '', type = '', options = ''] = line.split(' ');
    return { path, type, options: options.split(',') };
  });
}

function mount(...args: string[]): void {
  execFileSync('mount', args, { stdio: ['ignore', 'ignore', 'pipe'] });
}
