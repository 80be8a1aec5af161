import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isMap } from '@wherry/apimachinery';
import { readTextFileSync } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { parse } from 'yaml';
import type { ClusterPaths } from '../host/paths.ts';

export interface Registries {
  /** The URLs of mirrors, by the host of the registry. They are tried in this order, and then the registry itself. */
  readonly mirrors: ReadonlyMap<string, readonly string[]>;
  /** The certificates of additional authorities (PEM), by the host of a registry or mirror. */
  readonly authorities: ReadonlyMap<string, string>;
}

const hostPattern = /^[a-z\d]([a-z\d.-]*[a-z\d])?(:\d{1,5})?$/i;

export function registriesPath(paths: ClusterPaths): string {
  return join(paths.config, 'registries.yaml');
}

/** Reads the file of this host, or returns undefined if it has none. @throws {CliError} if it is not valid */
export function readRegistriesFile(paths: ClusterPaths): Registries | undefined {
  const path = registriesPath(paths);
  try {
    return existsSync(path) ? parseRegistries(readTextFileSync(path)) : undefined;
  } catch (error) {
    throw new CliError(`${path}: ${(error as Error).message}`);
  }
}

/** Parses the file. Its fields have the names of k3s's registries.yaml. */
export function parseRegistries(text: string): Registries {
  const { mirrors, configs } = fieldsOf(parse(text), '', ['mirrors', 'configs']);
  return { mirrors: byHost(mirrors, 'mirrors', parseMirrors), authorities: byHost(configs, 'configs', readAuthority) };
}

/** Checks the content of a file for another host, without its certificates. @throws {Error} if it is not valid */
export function checkRegistries(content: unknown): void {
  const { mirrors, configs } = fieldsOf(content, 'registries', ['mirrors', 'configs']);
  byHost(mirrors, 'registries.mirrors', parseMirrors);
  byHost(configs, 'registries.configs', parseAuthorityPath);
}

function byHost<T>(value: unknown, path: string, read: (entry: unknown, path: string) => T): Map<string, T> {
  const entries = Object.entries(fieldsOf(value, path)).map(([host, entry]) => {
    if (!hostPattern.test(host)) throw new Error(`${path}: ${JSON.stringify(host)} is not HOST or HOST:PORT`);
    return [host, read(entry, `${path}[${host}]`)] as const;
  });
  return new Map(entries);
}

function parseMirrors(entry: unknown, path: string): string[] {
  const { endpoint } = fieldsOf(entry, path, ['endpoint']);
  if (!Array.isArray(endpoint)) throw new Error(`${path}.endpoint must be a list of URLs`);
  return endpoint.map((text: unknown) => {
    const url = URL.parse(String(text));
    if (url !== null && /^https?:$/.test(url.protocol) && url.href === `${url.origin}/`) return url.origin;
    throw new Error(
      `${path}.endpoint: each URL must be of the form https://HOST or http://HOST, with an optional port`,
    );
  });
}

function parseAuthorityPath(entry: unknown, path: string): string {
  const { ca_file: file } = fieldsOf(fieldsOf(entry, path, ['tls'])['tls'], `${path}.tls`, ['ca_file']);
  if (typeof file !== 'string' || !file.startsWith('/'))
    throw new Error(`${path}.tls.ca_file must be an absolute path`);
  return file;
}

function readAuthority(entry: unknown, path: string): string {
  const file = parseAuthorityPath(entry, path);
  try {
    const pem = readTextFileSync(file);
    const certificates = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [pem];
    return certificates.map((one) => new X509Certificate(one).toString()).join('');
  } catch (error) {
    throw new Error(`${path}.tls.ca_file: no certificate was read from ${file}: ${(error as Error).message}`, {
      cause: error,
    });
  }
}

function fieldsOf(value: unknown, path: string, known?: readonly string[]): Record<string, unknown> {
  if (value === undefined || value === null) return {};
  if (!isMap(value)) throw new Error(`${path || 'the file'} must be a map`);
  const unknown = Object.keys(value).find((name) => known?.includes(name) === false);
  if (unknown !== undefined)
    throw new Error(`unknown field "${path}${path && '.'}${unknown}" (${path || 'the file'} has ${known?.join(', ')})`);
  return value;
}
