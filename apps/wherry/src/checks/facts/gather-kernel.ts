import { existsSync, readFileSync } from 'node:fs';
import { release } from 'node:os';
import { ProgramError, runProgram } from '@wherry/basics';
import { unlessFailing } from '../../host/expected-errors.ts';
import { isOnPath } from '../../host/packages.ts';
import { readFileIfExists } from '../../host/processes/proc.ts';
import type { HostFacts, IptablesFacts } from './host-facts.ts';

const options = {
  timeoutMs: 10_000,
  maxOutputBytes: 1 << 28,
  env: { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` },
};

export async function gatherKernelModules(): Promise<HostFacts['modules']> {
  const overlay = /\soverlay$/m.test(readFileSync('/proc/filesystems', 'utf8')) || isModuleAvailable('overlay');
  const bridge = existsSync('/proc/sys/net/bridge') || isModuleAvailable('br_netfilter');
  const vxlan = isModuleAvailable('vxlan') === true || (await canCreateLink(['vxlan', 'id', '1', 'dstport', '8472']));
  return { overlay, br_netfilter: bridge, vxlan };
}

/** Returns whether a kernel module is loaded, built in or installed; undefined if this is unknown. */
export function isModuleAvailable(name: string): boolean | undefined {
  if (existsSync(`/sys/module/${name}`)) return true;
  const lists = ['modules.builtin', 'modules.dep'].map((file) => readFileIfExists(`/lib/modules/${release()}/${file}`));
  if (lists.every((list) => list === undefined)) return undefined;
  const file = new RegExp(`/${name.replaceAll('_', '[-_]')}\\.ko`);
  return lists.some((list) => list !== undefined && file.test(list));
}

/** Tests a type of interface by creating one in a temporary network namespace. */
export async function canCreateLink(type: readonly string[]): Promise<boolean | undefined> {
  if (process.getuid?.() !== 0 || !isOnPath('unshare') || !isOnPath('ip')) return undefined;
  const link = ['ip', 'link', 'add', 'wherry-probe', 'type', ...type];
  try {
    await runProgram('unshare', ['--net', ...link], options);
    return true;
  } catch (error) {
    // Other errors do not mean that the type is missing: a container may not be allowed to create network namespaces.
    return /unknown device type|not supported/i.test((error as ProgramError).errorOutput) ? false : undefined;
  }
}

export async function gatherIptables(): Promise<IptablesFacts | undefined> {
  if (!isOnPath('iptables') || !isOnPath('iptables-save')) return undefined;
  const text = await tryProgram('iptables', ['--version']);
  const [, version = '', backend = 'legacy'] = /v([\d.]+)(?:\s+\((nf_tables|legacy)\))?/.exec(text.out) ?? [];
  const saved = await tryProgram('iptables-save', []);
  const nft = await countRules('iptables-nft-save');
  // Running the legacy program would load its kernel modules, so it is skipped if they are not in use.
  const tables = unlessFailing(['EACCES'], () => readFileIfExists('/proc/net/ip_tables_names'));
  const legacy = tables ? await countRules('iptables-legacy-save') : 0;
  const found = { version, backend: backend as IptablesFacts['backend'], rules: { nf_tables: nft, legacy } };
  return saved.problem === undefined ? found : { ...found, problem: saved.problem };
}

async function countRules(program: string): Promise<number | undefined> {
  if (!isOnPath(program)) return undefined;
  const { out, problem } = await tryProgram(program, []);
  return problem === undefined ? out.split('\n').filter((line) => line.startsWith('-A ')).length : undefined;
}

async function tryProgram(program: string, args: string[]): Promise<{ out: string; problem?: string }> {
  try {
    return { out: await runProgram(program, args, options) };
  } catch (error) {
    const { errorOutput, message } = error as ProgramError;
    return { out: '', problem: errorOutput.split('\n')[0] || message };
  }
}
