import { runProgram, shellWord } from '@wherry/basics';
import { finding, type Finding } from '../../host/finding.ts';
import { readFileIfExists } from '../../host/processes/proc.ts';

/** systemd runs programs of these types unconfined. The first is Fedora's, and the second Debian's. */
const programTypes = ['bin_t', 'unconfined_execmem_exec_t'];

/** Checks that SELinux lets systemd start the daemons with this Node. */
export async function checkSeLinux(node = process.execPath, modeFile = '/sys/fs/selinux/enforce'): Promise<Finding[]> {
  if (readFileIfExists(modeFile)?.trim() !== '1') return [];
  const [, , type = ''] = (await runProgram('stat', ['--format=%C', '--', node])).trim().split(':');
  return [
    finding('SELinux', programTypes.includes(type), {
      found: `enforcing; Node has the type ${type}`,
      problem: `SELinux is enforcing, and ${node} has the type ${type}: systemd may be unable to start the daemons`,
      remedy: remedyFor(node),
    }),
  ];
}

function remedyFor(node: string): string {
  const prefix = /^(.*)\/lib\/wherry\/[^/]+\/bin\/node$/.exec(node)?.[1];
  if (prefix === undefined) return 'install Wherry from its tarball or package, which labels its own Node';
  return `${shellWord(`${prefix}/lib/wherry/current/install.sh`)} --prefix ${shellWord(prefix || '/')}`;
}
