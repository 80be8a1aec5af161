import { existsSync } from 'node:fs';
import { runProgram } from '@wherry/basics';
import { unlessFailing } from '../../host/expected-errors.ts';
import { type Finding, finding } from '../../host/finding.ts';
import { dockerConfigurationPath } from '../../host/paths.ts';
import { readFileIfExists } from '../../host/processes/proc.ts';

const systemdSysctl = '/lib/systemd/systemd-sysctl';

/**
 * With its nftables backend, Docker refuses to start while IP forwarding is off. Wherry's daemons switch it on, which
 * hides the problem until the next boot. Returns no finding for other backends, or without systemd.
 */
export async function checkDockerForwarding(): Promise<Finding[]> {
  const configuration = unlessFailing(['EACCES', 'EISDIR'], () => readFileIfExists(dockerConfigurationPath));
  if (!requiresForwarding(configuration ?? '') || !existsSync(systemdSysctl) || process.getuid?.() !== 0) return [];
  const settings = await runProgram(systemdSysctl, ['--cat-config'], { timeoutMs: 10_000 });
  return [
    finding('forwarding at boot', enablesForwarding(settings), {
      found: 'on',
      problem:
        'Docker uses nftables, and no file in sysctl.d switches IP forwarding on: Docker may not start after a reboot',
      remedy: 'echo net.ipv4.ip_forward=1 > /etc/sysctl.d/zz-forwarding.conf',
    }),
  ];
}

/** @param configuration the content of daemon.json, which need not be valid */
export function requiresForwarding(configuration: string): boolean {
  return /"firewall-backend"\s*:\s*"nftables"/.test(configuration) && !/"ip-forward"\s*:\s*false/.test(configuration);
}

/** @param settings all files of sysctl.d, in the order in which they apply */
export function enablesForwarding(settings: string): boolean {
  const lines = settings
    .replaceAll('/', '.')
    .matchAll(/^[ \t]*-?net\.ipv4\.(?:ip_forward|conf\.all\.forwarding)\s*=\s*(\d)/gm);
  return [...lines].at(-1)?.[1] === '1';
}
