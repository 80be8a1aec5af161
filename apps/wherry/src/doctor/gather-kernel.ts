import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { release } from 'node:os';
import { promisify } from 'node:util';
import { readFileIfExists } from '../host/proc.ts';
import { isOnPath } from '../host/docker-engine.ts';
import type { HostFacts, IptablesFacts } from './host-facts.ts';

const execFileAsync = promisify(execFile);
const timeoutMs = 10_000;
const path = `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`;

export async function gatherKernelModules(): Promise<HostFacts['modules']> {
  const overlay = /\soverlay$/m.test(readFileSync('/proc/filesystems', 'utf8')) || isModuleAvailable('overlay');
  const bridge = existsSync('/proc/sys/net/bridge') || isModuleAvailable('br_netfilter');
  return { overlay, br_netfilter: bridge, vxlan: isModuleAvailable('vxlan') === true ? true : await canCreateVxlan() };
}

/** Returns whether a kernel module is loaded, built in or installed; undefined if this is unknown. */
function isModuleAvailable(name: string): boolean | undefined {
  if (existsSync(`/sys/module/${name}`)) return true;
  const lists = ['modules.builtin', 'modules.dep'].map((file) => readFileIfExists(`/lib/modules/${release()}/${file}`));
  if (lists.every((list) => list === undefined)) return undefined;
  const file = new RegExp(`/${name.replaceAll('_', '[-_]')}\\.ko`);
  return lists.some((list) => list !== undefined && file.test(list));
}

/** Tests VXLAN support by creating an interface in a temporary network namespace. */
async function canCreateVxlan(): Promise<boolean | undefined> {
  if (process.getuid?.() !== 0 || !isOnPath('unshare') || !isOnPath('ip')) return undefined;
  const link = ['ip', 'link', 'add', 'wherry-probe', 'type', 'vxlan', 'id', '1', 'dstport', '8472'];
  try {
    await execFileAsync('unshare', ['--net', ...link], { timeout: timeoutMs, env: { ...process.env, PATH: path } });
    return true;
  } catch (error) {
    // Other errors do not mean that VXLAN is missing: a container may not be allowed to create network namespaces.
    return /unknown device type|not supported/i.test((error as { stderr?: string }).stderr ?? '') ? false : undefined;
  }
}

export async function gatherIptables(): Promise<IptablesFacts | undefined> {
  if (!isOnPath('iptables') || !isOnPath('iptables-save')) return undefined;
  const text = await runProgram('iptables', ['--version']);
  const [, version = '', backend = 'legacy'] = /v([\d.]+)(?:\s+\((nf_tables|legacy)\))?/.exec(text.out) ?? [];
  const saved = await runProgram('iptables-save', []);
  const nft = await countRules('iptables-nft-save');
  // Running the legacy program would load its kernel modules, so it is skipped if they are not in use.
  const legacy =
    (readFileIfExists('/proc/net/ip_tables_names') ?? '') === '' ? 0 : await countRules('iptables-legacy-save');
  const found = { version, backend: backend as IptablesFacts['backend'], rules: { nf_tables: nft, legacy } };
  return saved.problem === undefined ? found : { ...found, problem: saved.problem };
}

async function countRules(program: string): Promise<number | undefined> {
  if (!isOnPath(program)) return undefined;
  const { out, problem } = await runProgram(program, []);
  return problem === undefined ? out.split('\n').filter((line) => line.startsWith('-A ')).length : undefined;
}

async function runProgram(program: string, args: string[]): Promise<{ out: string; problem?: string }> {
  const env = { ...process.env, PATH: path };
  try {
    return { out: (await execFileAsync(program, args, { timeout: timeoutMs, maxBuffer: 1 << 28, env })).stdout };
  } catch (error) {
    const { stderr = '', message } = error as Error & { stderr?: string };
    return { out: '', problem: stderr.trim().split('\n')[0] || message };
  }
}
