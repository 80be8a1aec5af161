import { availableParallelism } from 'node:os';
import {
  type ClusterOptions,
  type ManifestSource,
  toMilliseconds,
  type Duration,
} from '@wherry/standalone/for-check-operator';

export interface CheckOperatorOptions {
  /** A manifest, or a folder of numbered steps. */
  readonly scenario: string | URL;
  /** The program and its arguments. `{kubeconfig}`, `{cert-dir}`, `{webhook-port}` and `{port}` are replaced. */
  readonly command: readonly string[];
  /** The manifests that install the operator: its definitions, permissions and webhooks. */
  readonly manifests?: readonly ManifestSource[] | undefined;
  /** The operator's account, as `namespace/name`. By default, it is taken from the manifests. */
  readonly serviceAccount?: string | undefined;
  /** Variables for the operator, with the placeholders of `command`. It inherits only PATH, LANG and TZ. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** The port of the operator's webhooks, unless it gets `{webhook-port}`. Defaults to 9443. */
  readonly webhookPort?: number | undefined;
  /** Names of plans, or their first parts, such as `kill` or `kill:2`. `none` runs no plan. Defaults to all plans. */
  readonly plans?: readonly string[] | undefined;
  /** The number of times that each plan runs. Defaults to 1. */
  readonly repeat?: number | undefined;
  /** Objects and fields that are not compared, as `KIND[/NAME][:FIELD]`. `*` stands for any text. */
  readonly ignore?: readonly string[] | undefined;
  /** The number of runs at the same time. Defaults to the number of cores, at most 4. */
  readonly parallel?: number | undefined;
  /** The time for the whole check. Plans that do not fit are undecided. Defaults to 10 minutes. */
  readonly budget?: Duration | undefined;
  /** The idle time after which a step is complete. Defaults to 1 second. */
  readonly settle?: Duration | undefined;
  /** The idle time after which a wrong state is final. Defaults to 10 seconds. */
  readonly patience?: Duration | undefined;
  /** Settings for the cluster of each run. */
  readonly cluster?: Pick<ClusterOptions, 'nodes' | 'controllers' | 'realistic'> | undefined;
  /** Receives a line of text for each plan, and notes about the setup. */
  readonly onProgress?: ((line: string) => void) | undefined;
  /** Ends the check. Its promise is rejected when all processes have ended. */
  readonly signal?: AbortSignal | undefined;
}

/** The check could not begin, because an option is invalid or the scenario does not work without faults. */
export class CheckInputError extends Error {
  override readonly name = 'CheckInputError';
}

export interface Settings extends CheckOperatorOptions {
  readonly webhookPort: number;
  readonly repeat: number;
  readonly parallel: number;
  readonly budgetMs: number;
  readonly settleMs: number;
  readonly patienceMs: number;
  /** The longest real time of one wait. */
  readonly timeoutMs: number;
}

/** Validates the options, and adds their defaults. */
export function settingsOf(options: CheckOperatorOptions): Settings {
  if (process.platform === 'win32') throw new Error('the check needs process groups. On Windows, run it in WSL');
  if (!Array.isArray(options.command) || !options.command[0]) {
    throw new Error('command must be an array with a program and its arguments');
  }
  const reserved = Object.keys(options.env ?? {}).find((name) =>
    /^(KUBECONFIG|HOME|TMPDIR|KUBERNETES_SERVICE.*)$/.test(name),
  );
  if (reserved) {
    throw new Error(`${reserved} cannot be set, because the operator must find only the test's cluster and files`);
  }
  const settleMs = time('settle', options.settle ?? '1s');
  const patienceMs = Math.max(settleMs, time('patience', options.patience ?? '10s'));
  return {
    ...options,
    webhookPort: count('the webhook port', options.webhookPort ?? 9443, 65_535),
    repeat: count('repeat', options.repeat ?? 1, 1_000),
    parallel: count('parallel', options.parallel ?? Math.min(4, availableParallelism()), 32),
    budgetMs: time('budget', options.budget ?? '10m'),
    settleMs,
    patienceMs,
    timeoutMs: 30_000 + 3 * patienceMs,
  };
}

function count(name: string, value: number, max: number): number {
  if (Number.isInteger(value) && value >= 1 && value <= max) return value;
  throw new Error(`${name} must be from 1 to ${max}, not ${value}`);
}

function time(name: string, value: Duration): number {
  const durationMs = Math.ceil(toMilliseconds(value));
  if (durationMs >= 100 && durationMs <= toMilliseconds('24h')) return durationMs;
  throw new Error(`${name} must be from 100ms to 24h`);
}
