import type { Container, PodSpec } from '@wherry/api';
import type { ObjectMeta } from '@wherry/apimachinery';

/** A violation of the Pod Security Standards. Messages contain it as `reason (detail)`, with upstream's texts. */
export interface PodSecurityViolation {
  readonly reason: string;
  readonly detail: string;
}

export interface CheckedPod {
  readonly metadata: Pick<ObjectMeta, 'annotations'>;
  readonly spec: PodSpec;
  readonly containers: readonly AnyContainer[];
}
export type AnyContainer = Pick<
  Container,
  'name' | 'ports' | 'securityContext' | 'livenessProbe' | 'readinessProbe' | 'startupProbe' | 'lifecycle'
>;

export interface PodSecurityCheck {
  /** The first minor version of Kubernetes 1.x with this check. */
  readonly since: number;
  find(pod: CheckedPod, minor: number): PodSecurityViolation | undefined;
}

export const quoteList = (names: readonly string[]): string => names.map((name) => JSON.stringify(name)).join(', ');
export const sortedDistinct = (values: readonly string[]): string[] =>
  [...new Set(values)].toSorted((a, b) => (a < b ? -1 : 1));
export const describeContainers = (names: readonly string[]): string =>
  `${names.length === 1 ? 'container' : 'containers'} ${quoteList(names)}`;
export const containerNames = (containers: readonly AnyContainer[]): string[] => containers.map(({ name }) => name);

/**
 * Returns a violation that lists the containers for which `fails` returns true, or undefined if there are none.
 * @param what the rule that they violate, such as `must not set ...`
 */
export function containerViolation(
  { containers }: CheckedPod,
  reason: string,
  fails: (container: AnyContainer) => boolean,
  what: string,
): PodSecurityViolation | undefined {
  const bad = containerNames(containers.filter(fails));
  return bad.length === 0 ? undefined : { reason, detail: `${describeContainers(bad)} ${what}` };
}

/** Returns the subject of a message, such as `pod and containers "a", "b"`. */
export function describePodAndContainers(podFails: boolean, bad: readonly string[]): string {
  const parts = podFails ? ['pod'] : [];
  if (bad.length > 0) parts.push(describeContainers(bad));
  return parts.join(' and ');
}
