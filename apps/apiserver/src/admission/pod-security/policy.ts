import type { EphemeralContainer, PodSpec } from '@wherry/api';
import type { FieldError, ObjectMeta } from '@wherry/apimachinery';
import { kubernetesVersion } from '@wherry/basics/kubernetes-version';
import { baselineChecks } from './baseline.ts';
import type { AnyContainer, CheckedPod, PodSecurityViolation } from './pod-security-check.ts';
import { restrictedChecks } from './restricted.ts';

type Level = 'privileged' | 'baseline' | 'restricted';
const levels: readonly string[] = ['privileged', 'baseline', 'restricted'] satisfies Level[];

/**
 * A level of the Pod Security Standards and its Kubernetes version, such as `restricted:latest` or `baseline:v1.30`.
 */
export interface LevelVersion {
  readonly level: Level;
  readonly version: string;
}

/** The levels that the labels of a namespace select, and the errors in these labels. */
export interface Policy {
  readonly enforce: LevelVersion;
  readonly audit: LevelVersion;
  readonly warn: LevelVersion;
  readonly errors: readonly FieldError[];
}

/** The prefix of the labels of namespaces, and of the annotations of audit events. */
export const prefix = 'pod-security.kubernetes.io/';
/** The minor version of Kubernetes that `latest` means. */
const latestMinor = Number(kubernetesVersion.minor);

/**
 * Parses the pod-security.kubernetes.io labels of a namespace. An invalid level counts as `restricted` for `enforce`,
 * and as `privileged` for `audit` and `warn`.
 */
export function parsePodSecurityLabels(labels: Readonly<Record<string, string>> | undefined): Policy {
  const errors: FieldError[] = [];
  const read = (mode: 'enforce' | 'audit' | 'warn'): LevelVersion => {
    const level = labels?.[prefix + mode];
    const version = labels?.[`${prefix}${mode}-version`];
    const known = level === undefined || levels.includes(level);
    if (!known) errors.push(wrong(mode, level, `must be one of ${levels.join(', ')}`));
    const readable = version === undefined || version === 'latest' || /^v1\.\d{1,3}$/.test(version);
    if (!readable) errors.push(wrong(`${mode}-version`, version, 'must be "latest" or "v1.x"'));
    const fallback = mode === 'enforce' ? 'restricted' : 'privileged';
    return {
      level: known ? ((level ?? 'privileged') as Level) : fallback,
      version: readable ? (version ?? 'latest') : 'latest',
    };
  };
  return { enforce: read('enforce'), audit: read('audit'), warn: read('warn'), errors };
}

function wrong(label: string, badValue: string | undefined, detail: string): FieldError {
  return { type: 'FieldValueInvalid', field: `metadata.labels[${prefix}${label}]`, badValue, detail };
}

export function formatLevelVersion({ level, version }: LevelVersion): string {
  return `${level}:${version}`;
}

export function evaluatePodSecurity(
  { level, version }: LevelVersion,
  metadata: Pick<ObjectMeta, 'annotations'>,
  spec: PodSpec,
): PodSecurityViolation[] {
  if (level === 'privileged') return [];
  const minor = version === 'latest' ? latestMinor : Math.min(Number(version.slice('v1.'.length)), latestMinor);
  return podSecurityViolations(level, minor, metadata, spec);
}

/** Returns true if `level` is stricter than `than`. */
export function isStricter(level: Level, than: Level): boolean {
  return levels.indexOf(level) > levels.indexOf(than);
}

/**
 * Returns the violations of the Pod Security Standards as of Kubernetes 1.`minor`, in upstream's order. The restricted
 * level replaces some baseline checks by stricter ones.
 */
export function podSecurityViolations(
  level: 'baseline' | 'restricted',
  minor: number,
  metadata: Pick<ObjectMeta, 'annotations'>,
  spec: PodSpec,
): PodSecurityViolation[] {
  const pod: CheckedPod = { metadata, spec, containers: containersOf(spec) };
  const checks = level === 'baseline' ? baselineChecks : restrictedChecks;
  return checks.filter(({ since }) => minor >= since).flatMap((check) => check.find(pod, minor) ?? []);
}

function containersOf({ containers, initContainers, ephemeralContainers }: PodSpec): AnyContainer[] {
  const ephemeral: readonly EphemeralContainer[] = ephemeralContainers ?? [];
  return [...(initContainers ?? []), ...containers, ...ephemeral];
}
