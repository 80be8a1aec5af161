import { alignColumns, shortDuration } from '@wherry/command-line';
import type { BootstrapTokenDetails } from '../../certs/bootstrap/token.ts';

/** Formats tokens as the table of `kubeadm token list`. */
export function formatTokenTable(tokens: readonly BootstrapTokenDetails[], nowMs: number): string {
  const lines = [['TOKEN', 'TTL', 'EXPIRES', 'USAGES', 'DESCRIPTION', 'EXTRA GROUPS']];
  for (const token of tokens) {
    const { id, secret, expiresAtMs, usages, description, groups } = token;
    lines.push([
      `${id}.${secret}`,
      expiresAtMs === undefined
        ? '<forever>'
        : shortDuration(Number.isNaN(expiresAtMs) ? -Infinity : expiresAtMs - nowMs),
      formatTime(expiresAtMs) ?? '<never>',
      orNone(usages.join(',')),
      orNone(withoutControlCharacters(description)),
      orNone(groups.join(',')),
    ]);
  }
  return alignColumns(lines.map((cells) => `${cells.join('\t')}\n`).join(''), { minWidth: 10, padding: 3 });
}

/** Returns a token as an object of kubeadm's API group output.kubeadm.k8s.io. */
export function toKubeadmBootstrapToken(token: BootstrapTokenDetails): Record<string, unknown> {
  const { id, secret, description, expiresAtMs, usages, groups } = token;
  return {
    kind: 'BootstrapToken',
    apiVersion: 'output.kubeadm.k8s.io/v1alpha3',
    token: `${id}.${secret}`,
    ...(description === '' ? {} : { description }),
    ...(expiresAtMs === undefined ? {} : { expires: formatTime(expiresAtMs) }),
    ...(usages.length === 0 ? {} : { usages }),
    ...(groups.length === 0 ? {} : { groups }),
  };
}

function formatTime(ms: number | undefined): string | undefined {
  if (ms === undefined) return undefined;
  return Number.isNaN(ms) ? '<invalid>' : new Date(ms).toISOString().replace('.000Z', 'Z');
}

function orNone(text: string): string {
  return text === '' ? '<none>' : text;
}

/** Removes control characters. Descriptions are written by other users, and must not change the terminal. */
function withoutControlCharacters(text: string): string {
  // oxlint-disable-next-line no-control-regex
  return text.replace(/[\u0000-\u001f\u007f-\u009f]+/g, ' ');
}
