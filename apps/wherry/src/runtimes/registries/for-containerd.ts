import { join } from 'node:path';
import { certificateCopies, copyNames } from './certificates.ts';
import { endpointsOf, findTls, namedRegistries, type Registries } from './registries.ts';

/** Returns the files for containerd's folder certs.d, by path. They contain no logins. */
export function containerdFiles(registries: Registries, root: string): Map<string, string> {
  const files = new Map(
    registries.configs.entries().flatMap(([host, { tls }]) => certificateCopies(host, tls, folderOf(root, host))),
  );
  const withoutSettings = hostsFile({ mirrors: new Map(), configs: new Map() }, '*', root);
  const hasDefaults = hostsFile(registries, '*', root) !== withoutSettings;
  for (const registry of namedRegistries(registries)) {
    const text = hostsFile(registries, registry, root);
    // A file without settings only serves to exempt a registry from the defaults.
    if (text !== withoutSettings || hasDefaults) files.set(join(folderOf(root, registry), 'hosts.toml'), text);
  }
  return files;
}

function hostsFile(registries: Registries, registry: string, root: string): string {
  const sections = endpointsOf(registries, registry).flatMap(({ origin, path, names }) => [
    ...(path === '/v2' ? [`[host."${origin}"]`] : [`[host."${origin}${path}"]`, 'override_path = true']),
    'capabilities = ["pull", "resolve"]',
    ...tlsLines(registries, names, root),
  ]);
  // containerd 1.6 refuses a file without the table "host".
  const lines = ['# Written by "wherry registries".', ...tlsLines(registries, [registry], root), '[host]', ...sections];
  return `${lines.join('\n')}\n`;
}

function tlsLines(registries: Registries, names: readonly string[], root: string): string[] {
  const tls = findTls(registries, names);
  if (tls === undefined) return [];
  const quotedPath = (name: string): string => JSON.stringify(join(folderOf(root, tls.key), name));
  const lines: string[] = [];
  if (tls.caFile !== '') lines.push(`ca = ${quotedPath(copyNames.ca)}`);
  if (tls.certFile !== '') lines.push(`client = [[${quotedPath(copyNames.cert)}, ${quotedPath(copyNames.key)}]]`);
  if (tls.skipsVerification) lines.push('skip_verify = true');
  return lines;
}

function folderOf(root: string, host: string): string {
  return join(root, host === '*' ? '_default' : host);
}
