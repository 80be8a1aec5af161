import { shellWord } from '@wherry/basics';
import type { MigrationCheck, MigrationFinding, MigrationReport, Network } from '@wherry/rehearsal/migration/report';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { rangeProblems, type ClusterRanges } from '../../config/cluster-ranges.ts';

/** Adds the command for the new cluster, which only the rules of `init` can check, and the verdict. */
export function completeReport(check: MigrationCheck): MigrationReport {
  const refused = rangeProblems(rangesOf(check.network)).map(
    (problem): MigrationFinding => ({
      level: 'problem',
      reason: 'Network',
      cause: `"wherry init" refuses the ranges of this cluster: ${problem}.`,
      change:
        'The printed command leaves out the ranges that it cannot keep. Add others that contain your fixed addresses.',
    }),
  );
  const findings = [...refused, ...check.findings];
  return { ...check, findings, initCommand: initCommandFor(check.network), verdict: verdictOf(findings, check.gaps) };
}

function verdictOf(findings: readonly MigrationFinding[], gaps: readonly string[]): MigrationReport['verdict'] {
  if (findings.some(({ level }) => level === 'problem')) return 'needs-changes';
  return gaps.length > 0 ? 'unknown' : 'ready';
}

function rangesOf({ podRanges, serviceRanges }: Network): ClusterRanges {
  return { podSubnet: podRanges.value, serviceSubnet: serviceRanges.value };
}

function initCommandFor(network: Network): string {
  const defaults = defaultClusterConfiguration().networking;
  const { podSubnet, serviceSubnet } = rangesOf(network);
  const choices: Partial<ClusterRanges>[] = [{ podSubnet, serviceSubnet }, { serviceSubnet }, { podSubnet }];
  const kept = choices.find((ranges) => rangeProblems({ ...defaults, ...ranges }).length === 0);
  const words = ['sudo', 'wherry', 'init'];
  if (kept?.podSubnet) words.push(`--pod-network-cidr=${podSubnet}`);
  if (kept?.serviceSubnet) words.push(`--service-cidr=${serviceSubnet}`);
  if (network.dnsDomain.value !== defaults.dnsDomain) words.push(`--service-dns-domain=${network.dnsDomain.value}`);
  return words.map(shellWord).join(' ');
}
