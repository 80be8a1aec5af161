import type { Host } from './host.ts';

/** The arguments of the `join` commands. */
export interface JoinLines {
  controlPlane: string[];
  worker: string[];
}

/** Parses the `join` commands in the output of `init`. */
export function joinLines(printed: string): JoinLines {
  const lines = [...printed.replaceAll('\\\n', ' ').matchAll(/^\s*wherry (join .*)$/gm)].map(([, line = '']) =>
    line.trim().split(/\s+/),
  );
  const controlPlane = lines.find((words) => words.includes('--control-plane'));
  const worker = lines.find((words) => !words.includes('--control-plane'));
  if (controlPlane === undefined || worker === undefined) throw new Error(`no join commands in:\n${printed}`);
  return { controlPlane, worker };
}

/** Joins a host with a new command from a control plane of the cluster. */
export async function joinHost(member: Host, host: Host, role: 'control-plane' | 'worker'): Promise<void> {
  const key = role === 'worker' ? [] : [`--certificate-key=${(await member.wherryOk(['certs', 'upload'])).trim()}`];
  const line = await member.wherryOk(['token', 'create', '--print-join-command', ...key]);
  await host.wherryOk([...line.trim().split(/\s+/).slice(1), ...host.flags]);
}
