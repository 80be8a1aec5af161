import { decode, semanticEqual } from '@wherry/apimachinery';
import { PodTemplateSpec } from '../../types/core/pod.ts';

/**
 * Upstream's alphabet for generated names. It has no vowels, so that no words arise, and no characters that look alike.
 */
const safeNameAlphabet = 'bcdfghjklmnpqrstvwxz2456789';

/**
 * Returns the value of the label pod-template-hash, which is the same for equal templates. A Deployment increases
 * collisionCount if another ReplicaSet already has the resulting name.
 */
export function podTemplateHash(template: PodTemplateSpec, collisionCount?: number): string {
  let hash = fnv1a(0x811c9dc5, canonicalJson(template));
  if (collisionCount !== undefined) hash = fnv1a(hash, String(collisionCount));
  return safeEncodeString(String(hash));
}

/**
 * Whether two templates create the same pods. Objects that an earlier version of Wherry stored may contain zero values
 * such as `hostNetwork: false`, which the apiserver now omits. Such a difference must not cause a rollout.
 */
export function samePodTemplate(a: PodTemplateSpec | undefined, b: PodTemplateSpec | undefined): boolean {
  if (!semanticEqual(bundleSelectors(a), bundleSelectors(b))) return false;
  return semanticEqual(a, b) || semanticEqual(decode(PodTemplateSpec, a).object, decode(PodTemplateSpec, b).object);
}

/** Encodes text with the alphabet of generated names, like upstream's SafeEncodeString. */
export function safeEncodeString(text: string): string {
  let result = '';
  for (let i = 0; i < text.length; i++) result += safeNameAlphabet.charAt(text.charCodeAt(i) % safeNameAlphabet.length);
  return result;
}

/** Returns for each trust bundle whether it has a selector. An empty one matches all bundles, and a missing one none. */
function bundleSelectors(template: PodTemplateSpec | undefined): boolean[] {
  const sources = template?.spec?.volumes?.flatMap(({ projected }) => projected?.sources ?? []) ?? [];
  return sources.flatMap(({ clusterTrustBundle: bundle }) => (bundle ? [Boolean(bundle.labelSelector)] : []));
}

function fnv1a(seed: number, text: string): number {
  let hash = seed;
  for (const byte of new TextEncoder().encode(text)) hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
  return hash;
}

function canonicalJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null';
  const keys = Object.keys(value)
    .filter((key) => (value as Record<string, unknown>)[key] !== undefined)
    .toSorted();
  return `{${keys.map((key) => `${JSON.stringify(key)}:${canonicalJson((value as Record<string, unknown>)[key])}`).join(',')}}`;
}
