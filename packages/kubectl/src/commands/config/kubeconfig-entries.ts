import { kubeconfigLists, type KubeconfigListName } from './kubeconfig-fields.ts';
import type { KubeconfigFile } from '@wherry/client';
import { CliError } from '@wherry/command-line';

interface Entry {
  name: string;
  [inner: string]: unknown;
}

function entriesOf(file: KubeconfigFile, section: KubeconfigListName): Entry[] {
  return (file[section] ?? []) as unknown as Entry[];
}

export function hasKubeconfigEntry(file: KubeconfigFile, section: KubeconfigListName, name: string): boolean {
  return entriesOf(file, section).some((e) => e.name === name);
}

/** Returns a kubeconfig with changed fields of an entry, or with a new entry. An empty value removes the field. */
export function setKubeconfigEntry(
  file: KubeconfigFile,
  section: KubeconfigListName,
  name: string,
  fields: Readonly<Record<string, string | boolean | object | undefined>>,
): KubeconfigFile {
  const key = kubeconfigLists[section];
  const entries = entriesOf(file, section);
  const before = entries.find((e) => e.name === name);
  const value: Record<string, unknown> = { ...(before?.[key] as object | undefined) };
  for (const [field, next] of Object.entries(fields)) {
    if (next === undefined) continue;
    if (next === '') delete value[field];
    else value[field] = next;
  }
  const after: Entry = { ...before, name, [key]: value };
  const list = before ? entries.with(entries.indexOf(before), after) : [...entries, after];
  return { ...file, [section]: list };
}

export function deleteKubeconfigEntry(file: KubeconfigFile, section: KubeconfigListName, name: string): KubeconfigFile {
  return { ...file, [section]: entriesOf(file, section).filter((e) => e.name !== name) };
}

export function setCurrentContext(file: KubeconfigFile, name: string): KubeconfigFile {
  return { ...file, 'current-context': name };
}

export function renameContext(file: KubeconfigFile, from: string, to: string): KubeconfigFile {
  if (!hasKubeconfigEntry(file, 'contexts', from))
    throw new CliError(`cannot rename the context ${JSON.stringify(from)}, it's not in the kubeconfig`);
  if (hasKubeconfigEntry(file, 'contexts', to))
    throw new CliError(
      `cannot rename the context ${JSON.stringify(from)}, the context ${JSON.stringify(to)} already exists`,
    );
  const contexts = entriesOf(file, 'contexts').map((e) => (e.name === from ? { ...e, name: to } : e));
  const current = file['current-context'] === from ? to : file['current-context'];
  return {
    ...file,
    contexts: contexts as unknown as NonNullable<KubeconfigFile['contexts']>,
    'current-context': current,
  };
}

export function minifyKubeconfig(file: KubeconfigFile, context: string): KubeconfigFile {
  const entry = file.contexts?.find((c) => c.name === context);
  if (!entry) throw new CliError(`cannot locate context ${context}`);
  return {
    ...file,
    contexts: [entry],
    clusters: (file.clusters ?? []).filter((c) => c.name === entry.context.cluster),
    users: (file.users ?? []).filter((u) => u.name === entry.context.user),
    'current-context': context,
  };
}

const omittedFields = new Set(['certificate-authority-data', 'client-certificate-data', 'client-key-data']);
const redactedFields = new Set(['token', 'password']);

/** Replaces keys, tokens and certificates, because `config view` shows them only with --raw. */
export function redactKubeconfig(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(redactKubeconfig);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, inside]) => {
      if (typeof inside === 'string' && inside !== '' && omittedFields.has(key)) return [key, 'DATA+OMITTED'];
      if (typeof inside === 'string' && inside !== '' && redactedFields.has(key)) return [key, 'REDACTED'];
      return [key, redactKubeconfig(inside)];
    }),
  );
}
