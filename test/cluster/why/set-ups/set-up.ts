import type { Reason } from '@wherry/diagnosis';
import { deployment, serves, type Manifest } from '../objects.ts';

/** Something broken, in a namespace with the name of the set-up. */
export interface SetUp {
  readonly name: string;
  readonly objects: readonly Manifest[];
  /** Arguments of commands that break it after the objects are applied. */
  readonly commands?: readonly (readonly string[])[];
  /** Arguments of `wherry why`. Default: the Deployment web. */
  readonly ask?: readonly string[];
  readonly reason: Reason;
  /** A part of the cause. */
  readonly cause: string;
  readonly needsNode?: boolean;
  /** Whether the suggested commands are complete, so that the test runs them and expects no more findings. */
  readonly isRepaired?: boolean;
  /** Arguments of commands that undo what affects the whole cluster. Such a set-up runs alone, after the others. */
  readonly undo?: readonly (readonly string[])[];
}

export const onNode = (setUps: SetUp[]): SetUp[] => setUps.map((one) => ({ ...one, needsNode: true }));
export const web = (...args: Parameters<typeof deployment> extends [string, ...infer Rest] ? Rest : never) =>
  deployment('web', ...args);
export const fastProbe = (port: number, more: object = {}) => ({
  httpGet: { port, path: '/healthz' },
  periodSeconds: 2,
  failureThreshold: 2,
  ...more,
});
export const rolledOut = ['rollout', 'status', 'deployment/web', '--timeout=170s'];
export const networking = 'networking.k8s.io/v1';
export const declares = { container: { ports: serves.ports } };
