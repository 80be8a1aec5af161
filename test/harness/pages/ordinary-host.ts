import { checkoutRoot } from '../programs.ts';

/** The --home of a simulated host (hosts/hosts.ts). */
const home = String.raw`/srv/wherry-cluster-\d+/\d+/home`;

/** Applied in this order. Text that appears in tables must not grow, because the next column would move. */
const replacements: readonly { find: RegExp | string; show: string }[] = [
  { find: checkoutRoot, show: '/root/wherry/' },
  { find: new RegExp(`${home}/state`, 'g'), show: '/var/lib/wherry' },
  { find: new RegExp(`${home}/log`, 'g'), show: '/var/log/wherry' },
  { find: new RegExp(home, 'g'), show: '/etc/wherry' },
  // The reader's folder in docs/first-week.md.
  { find: /\/srv\/wherry-cluster-\d+\/cluster\b/g, show: '/home/you/cluster' },
  // The home folder, name and address in scripts/sandbox, and the addresses of simulated hosts.
  { find: '/var/lib/home', show: '/root' },
  { find: /(?<!pod )\bsandbox(?![a-z])/g, show: 'desktop' },
  { find: '198.19.254.2', show: '192.168.1.20' },
  { find: /\b198\.19\.\d+\.(\d)\b/g, show: '192.0.2.1$1' },
  // The builds of the kernel and of Wherry.
  { find: /(?<=^kernel +ok +[\d.]+)-\S+/g, show: '' },
  { find: / \(commit [^)]+\)/g, show: '' },
  // A bootstrap token, a certificate key, and the tokens of a service account and of the dashboard.
  { find: /\b[a-z0-9]{6}\.[a-z0-9]{16}\b/g, show: 'abcdef.0123456789abcdef' },
  { find: /(?<=--certificate-key[ =])[0-9a-f]{64}/g, show: '0123456789abcdef'.repeat(4) },
  { find: /\b(eyJ[\w-]{17})[\w-]*\.[\w-]+\.[\w-]+/g, show: '$1...' },
  { find: /(?<=\?token=)[\w-]+/g, show: '0123456789abcdef' },
];

/** Tests often run in a container without this capability. An ordinary host gets no warning about it. */
const missingCapability = 'CAP_SYS_RESOURCE';

/** Returns the output of a test as a user would see it, without details of the test's machine and without secrets. */
export function asOnOrdinaryHost(printed: string): string {
  const lines = printed.split('\n').filter((line) => !line.includes(missingCapability));
  return lines.map(replaceInLine).join('\n');
}

function replaceInLine(line: string): string {
  let replaced = line;
  for (const { find, show } of replacements) replaced = replaced.replaceAll(find, show);
  // Each cell of a table keeps its width.
  const widths = cellsOf(line).map((cell) => cell.length);
  const cells = cellsOf(replaced).map((cell, index) => cell.padEnd(widths[index] ?? 0));
  return cells.join('').trimEnd();
}

/** Splits a line after each run of several blanks. */
function cellsOf(line: string): string[] {
  return line.split(/(?<= {2})(?=\S)/);
}
