import { requestTooLarge, StatusError } from '@wherry/apimachinery';

/** The parts of Node that a browser lacks. */
interface NodeProcess {
  threadCpuUsage?(): { user: number; system: number };
  getBuiltinModule?(name: 'node:vm'): {
    createContext(): Context;
    Script: new (code: string) => Script;
  };
}
type Context = Record<string, unknown>;
type Script = { runInContext(context: Context, options: object): unknown };

const node = (globalThis as { process?: NodeProcess }).process;

/**
 * Maximum CPU time of a step whose work is the product of two inputs, such as a schema and an object. No limit for
 * their sizes would be both safe and large enough for ordinary use.
 */
const maxStepMs = 500;

/** Thrown by a step that exceeds its CPU time. */
export class CpuLimitError extends StatusError {
  /** @param step the subject of the message, such as `matching the pattern` */
  constructor(step: string) {
    super(requestTooLarge(`${step} takes too much time`).status);
  }
}

/** The step that limitCpuTime() is running. `checkAtMs` is the earliest time at which its CPU time can be over. */
let running: { readonly step: string; readonly endCpuMs: number; checkAtMs: number } | undefined;

/**
 * Runs a synchronous step, which must call checkCpuTime() in its loops. Steps within it share its time.
 * @throws {CpuLimitError}
 */
export function limitCpuTime<T>(step: string, run: () => T): T {
  if (running !== undefined) return run();
  running = { step, endCpuMs: cpuTimeMs() + maxStepMs, checkAtMs: performance.now() + maxStepMs };
  try {
    return run();
  } finally {
    running = undefined;
  }
}

/** Ends the step of limitCpuTime() if its time is over. The check is fast enough to call it for every item. */
export function checkCpuTime(): void {
  if (running === undefined || performance.now() < running.checkAtMs) return;
  const leftMs = running.endCpuMs - cpuTimeMs();
  if (leftMs <= 0) throw new CpuLimitError(running.step);
  running.checkAtMs = performance.now() + leftMs;
}

const vm = node?.getBuiltinModule?.('node:vm');
/** False in a browser. */
export const canInterrupt: boolean = vm !== undefined;
let sandbox: { readonly script: Script; readonly context: Context } | undefined;

/** The timer of V8 measures the clock. On a busy host, a step that has had less CPU time than this starts again. */
const minStepMs = 250;
const maxAttempts = 8;

/**
 * Runs a step that cannot check its time itself, such as a function of a library. V8 ends it at any place, without
 * running `finally` blocks, and it may be repeated. A call starts a thread, so use it only for large inputs.
 * A browser cannot interrupt the step.
 * @throws {CpuLimitError}
 */
export function interruptAfterCpuTime<T>(step: string, run: () => T): T {
  if (vm === undefined) return run();
  const { script, context } = (sandbox ??= { script: new vm.Script('run()'), context: vm.createContext() });
  for (let attempt = 0, timeout = maxStepMs * 0.8; attempt < maxAttempts; attempt++, timeout *= 1.5) {
    const startCpuMs = cpuTimeMs();
    context['run'] = run;
    try {
      return script.runInContext(context, { timeout: Math.round(timeout), displayErrors: false }) as T;
    } catch (error) {
      if ((error as { code?: string }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    } finally {
      context['run'] = undefined;
    }
    if (cpuTimeMs() - startCpuMs >= minStepMs) break;
  }
  throw new CpuLimitError(step);
}

/** Returns the CPU time of this thread. It does not depend on other processes. */
export function cpuTimeMs(): number {
  // A browser does not reveal CPU time, so the limits there count all time.
  if (node?.threadCpuUsage === undefined) return performance.now();
  const { user, system } = node.threadCpuUsage();
  return (user + system) / 1000;
}
