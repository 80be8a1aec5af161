import type { Cluster } from './cluster.ts';
import type { History } from './history.ts';

/** An action of the user, or a fault. Its random choices are made before the run, so it needs no other step. */
export interface Step {
  readonly text: string;
  /** Resolves when the step has ended, and has undone a fault that it caused. */
  run(cluster: Cluster, history: History): Promise<unknown>;
}
