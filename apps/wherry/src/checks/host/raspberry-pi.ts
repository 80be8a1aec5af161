import { release } from 'node:os';
import { join } from 'node:path';
import { unlessFailing } from '../../host/expected-errors.ts';
import type { Finding } from '../../host/finding.ts';
import { readFileIfExists } from '../../host/processes/proc.ts';

/** Places of the kernel command line, the newest first. Newer systems may leave an unused file in an older place. */
const commandLineFiles = ['/boot/firmware/current/cmdline.txt', '/boot/firmware/cmdline.txt', '/boot/cmdline.txt'];
const enable = 'cgroup_enable=memory';
const disable = 'cgroup_disable=memory';
/** Kernels of Ubuntu 21.10 to 23.10, which have many of their modules in another package. */
const splitKernel = /^(5\.(13|15|19)|6\.[25])\..*-raspi$/;

/** Replaces general remedies with those for a Raspberry Pi. On other hosts, the findings stay as they are. */
export function withRaspberryPiRemedies(
  findings: readonly Finding[],
  { root, kernel } = { root: '/', kernel: release() },
): Finding[] {
  return findings.map((found) => {
    const { check, problem = '' } = found;
    if (check === 'cgroups' && problem.includes('memory'))
      return { ...found, remedy: memoryCgroupRemedy(root) ?? found.remedy };
    if (problem.startsWith('the kernel module ') && splitKernel.test(kernel))
      return { ...found, remedy: 'run "apt-get install linux-modules-extra-raspi", and reboot' };
    return found;
  });
}

/** The firmware passes `cgroup_disable=memory`, and then the first line of the file. The later option wins. */
function memoryCgroupRemedy(root: string): string | undefined {
  const read = (path: string) => unlessFailing(['EACCES'], () => readFileIfExists(join(root, path)));
  const file = commandLineFiles.find((path) => read(path) !== undefined);
  if (file === undefined) return undefined;
  const [first = [], ...others] = (read(file) ?? '').split('\n').map((line) => line.split(/\s+/));
  const nextStep = 'and reboot; the file must stay one line';
  if (first.lastIndexOf(disable) > first.lastIndexOf(enable))
    return `replace ${disable} with ${enable} in ${file}, ${nextStep}`;
  if (first.includes(enable)) {
    return read('/proc/cmdline')?.includes(enable)
      ? `upgrade the kernel and reboot: this kernel ignores ${enable} in ${file}`
      : `reboot: ${file} has ${enable}, but the kernel was started without it`;
  }
  if (others.flat().includes(enable))
    return `the firmware reads only the first line of ${file}: move ${enable} to the end of that line, ${nextStep}`;
  return `add a space and ${enable} to the end of the line in ${file}, ${nextStep}`;
}
