// Reads the Secrets of failing pods, and the ConfigMaps of all pods whose log is examined.
// No value of a Secret leaves this file.
import type { ConfigMap, Pod, Secret } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { append, type ClusterView } from '../cluster-view.ts';
import { keyOf } from '../finding.ts';
import { isObjectName } from '../repairs/commands.ts';
import { allContainers } from '../repairs/pod-templates.ts';
import { sourcesOf } from '../repairs/references.ts';
import { logKey, type Entry } from '../snapshot.ts';
import { namesOf } from '../wording.ts';

interface Source {
  readonly kind: Entry['kind'];
  readonly name: string;
  readonly namespace: string | undefined;
}

interface Entries {
  /** The entries by the keys of their objects. */
  readonly entries: Record<string, Entry[]>;
  readonly unreadSecrets: number;
  /** Removes the secret values of a namespace from a message. */
  readonly hide: (text: string, namespace: string | undefined) => string;
}

const maxSources = 60;
const maxTextLength = 65_536;
/** A shorter value, such as `true` or a port, occurs in logs by chance. */
const minHiddenLength = 5;
const maxHiddenLength = 5_000;
const maxHiddenValues = 2_000;
const passwordSetting = /(?:pass|pwd|token|secret|key)\w{0,30}["']? ?[=:] ?["']?([^\s"']+)/gi;
const passwordInUrl = /(?<=:\/\/[^\s/:@]{0,100}:)[^\s/@$][^\s/@]{0,200}(?=@)/g;

/** @param read lists the object with a name, and resolves with undefined if the server refuses that */
export async function readEntries(
  view: ClusterView,
  failing: readonly Pod[],
  read: (source: Source) => Promise<KubeObject[] | undefined>,
): Promise<Entries> {
  const hasLog = (pod: Pod): boolean =>
    allContainers(pod.spec).some(({ name }) => logKey(pod, name) in view.snapshot.logs);
  // Logs are printed, so the Secrets of their pods come first.
  const wanted = [
    ...[...failing.filter(hasLog), ...failing].flatMap((pod) => sourcesOfPod(pod, 'Secret')),
    ...[...failing, ...view.list('Pod').filter(hasLog)].flatMap((pod) => sourcesOfPod(pod, 'ConfigMap')),
  ];
  const sources = [...new Map(wanted.map((one) => [keyOf(one), one])).values()];
  const entries: Record<string, Entry[]> = {};
  const secrets = new Map<string, string[]>();
  const answered = new Set<Source>();
  const readOne = async (source: Source): Promise<void> => {
    const { kind, name, namespace = '' } = source;
    const items = await read(source);
    if (items) answered.add(source);
    const found = items?.[0] as ConfigMap | undefined;
    if (found === undefined) return;
    entries[keyOf(source)] = Object.entries({ ...found.binaryData, ...found.data }).map(([key, stored]) => {
      const value = kind === 'Secret' ? decode(stored ?? '') : stored;
      if (kind === 'Secret') append(secrets, namespace, value);
      const isKept = kind === 'ConfigMap' && value.length <= maxTextLength;
      return { kind, name, key, text: isKept ? found.data?.[key] : undefined, hasLineBreak: /^.+\r?\n$/.test(value) };
    });
  };
  // Each refusal is an entry in the audit log, so one request tests the permission.
  const readGroup = async ([first, ...others]: Source[]): Promise<void> => {
    if (first === undefined) return;
    await readOne(first);
    if (answered.has(first)) await Promise.all(others.map(readOne));
  };
  const groups = Map.groupBy(sources.slice(0, maxSources), ({ kind, namespace }) => `${kind} ${namespace}`);
  await Promise.all([...groups.values()].map(readGroup));
  const names = publicNames(view, failing);
  const hidden = new Map([...secrets].map(([namespace, values]) => [namespace, hiddenTexts(values, names)]));
  return {
    entries,
    unreadSecrets: sources.filter((one) => one.kind === 'Secret' && !answered.has(one)).length,
    hide: (text, namespace = '') => hide(text, hidden.get(namespace) ?? []),
  };
}

/** Returns a function that removes the values of these Secrets from a text, except for the given names. */
export function hiderOf(secrets: readonly Secret[], names: ReadonlySet<string | undefined>): (text: string) => string {
  const values = secrets.flatMap(({ data = {} }) => Object.values(data).map((stored) => decode(stored ?? '')));
  const hidden = hiddenTexts(values, names);
  return (text) => hide(text, hidden);
}

function sourcesOfPod({ metadata: { namespace }, spec }: Pod, kind: Source['kind']): Source[] {
  return sourcesOf(spec, kind)
    .map((source) => ({ kind, name: String(source['name'] ?? source['secretName']), namespace }))
    .filter(({ name }) => isObjectName(name) && name !== 'kube-root-ca.crt');
}

/** Returns names that the report prints anyway, so that a gap in their place would reveal the secret value. */
function publicNames(view: ClusterView, pods: readonly Pod[]): Set<string | undefined> {
  const ofPods = pods.flatMap(({ metadata, spec }) => [
    metadata.namespace,
    spec.serviceAccountName,
    ...spec.containers.flatMap(({ volumeMounts = [] }) =>
      volumeMounts.flatMap(({ mountPath }) => mountPath.split('/')),
    ),
  ]);
  return new Set([...namesOf(view.list('Service')), ...ofPods]);
}

/** Returns the lines of secret values and the passwords in them, the longest first. */
function hiddenTexts(secrets: readonly string[], names: ReadonlySet<string | undefined>): string[] {
  // A long file, such as a bundle of certificates, must not displace the passwords.
  const lines = secrets.toSorted((a, b) => a.length - b.length).flatMap((value) => value.split('\n'));
  return lines
    .flatMap((line) => [line.trim(), ...Array.from(line.matchAll(passwordSetting), ([, value = '']) => value)])
    .filter((text) => text.length >= minHiddenLength && text.length <= maxHiddenLength && !names.has(text))
    .slice(0, maxHiddenValues)
    .toSorted((a, b) => b.length - a.length);
}

function hide(text: string, values: readonly string[]): string {
  let rest = text;
  for (const value of values.filter((one) => text.includes(one))) {
    // The user name postgres must not damage the path /var/lib/postgresql.
    rest = rest.replaceAll(/^[a-z]+$/.test(value) ? new RegExp(`${value}(?![a-z])`, 'g') : value, '***');
  }
  return rest.replaceAll(passwordInUrl, '***');
}

function decode(base64: string): string {
  return new TextDecoder().decode(Uint8Array.from(atob(base64), (character) => character.charCodeAt(0)));
}
