import { stdSerializers } from 'pino';
import type { Registry } from 'prom-client';
import { requirePemFlags } from './check-pem-files.ts';
import type { FlagTable, FlagValues } from './flags.ts';
import { freeMemoryWhenIdle } from './free-memory.ts';
import { Health } from './health/health.ts';
import { createLogger, type Logger } from './logger.ts';
import { registerCertificateExpiration } from './metrics/certificate-metrics.ts';
import { createMetrics } from './metrics/metrics.ts';
import { commonFlags, FlagError, parseFlags, type CommonFlagValues, type ReadConfiguration } from './parse-flags.ts';
import { setProcessName } from './process-name.ts';
import type { CheckContext } from './start-checks.ts';
import { openTracing } from './tracing.ts';
import { versionInfo, type VersionInfo } from './version.ts';
import { startWatchdog } from './watchdog.ts';
import { ZPages } from './health/z-pages.ts';

export interface DaemonContext<F> {
  readonly flags: FlagValues<F> & CommonFlagValues;
  /** The result of `readConfiguration`, if the file of --config has a kind. */
  readonly configuration?: unknown;
  readonly log: Logger;
  /** Aborts after SIGTERM or SIGINT. `run` must then release its resources and return. */
  readonly signal: AbortSignal;
  readonly health: Health;
  readonly metrics: Registry;
  readonly version: VersionInfo;
  /** A daemon with `loadsData` calls this function when it has loaded its data. */
  readonly loaded?: (() => void) | undefined;
}

export interface DaemonSpec<F extends FlagTable> {
  readonly name: string;
  /** Name of the process, and in /statusz and /flagz, if upstream's differs from `name`. */
  readonly component?: string | undefined;
  readonly description: string;
  /** Whether the start may block the event loop for minutes. This does not count as a hang until `loaded` is called. */
  readonly loadsData?: boolean | undefined;
  readonly flags: F;
  readonly readConfiguration?: ReadConfiguration<F> | undefined;
  /** Checks flags whose valid values depend on other flags. @throws {Error} for an invalid combination */
  checkFlags?(flags: FlagValues<F>): void;
  /**
   * Runs instead of `run` for --check-flags, and calls the functions with which `run` reads flags and files. It must not
   * listen, connect or write, because the daemon may be running. @throws {Error} if the start would fail
   */
  checkStart?(context: CheckContext<F>): Promise<void>;
  /** Runs the daemon until the signal aborts. The process exits with an error if `run` returns earlier or throws. */
  run(context: DaemonContext<F>): Promise<void>;
  /** Time limit for `run` to return after a signal. Default: 10 seconds. */
  readonly stopTimeoutMs?: number | undefined;
}

const defaultStopTimeoutMs = 10_000;

/**
 * Runs a daemon as the main program of a process: flags, logging, signals and graceful shutdown. The exit code is 0
 * after a graceful shutdown. It is 1 after a failure, a second signal, or a shutdown that took too long.
 */
export function runDaemon<F extends FlagTable>(
  spec: DaemonSpec<F>,
  argv: readonly string[] = process.argv.slice(2),
): void {
  void startDaemon(spec, argv);
}

async function startDaemon<F extends FlagTable>(spec: DaemonSpec<F>, argv: readonly string[]): Promise<never> {
  const { configuration, tracing, ...values } = await readFlags(spec, argv);
  const flags = values as unknown as FlagValues<F> & CommonFlagValues;
  const log = createLogger(spec.name, { v: flags.v, file: flags.logFile });
  const exitWithError = (error: unknown, what: string): never => {
    // The logger omits the stack of most errors.
    log.fatal({ err: error instanceof Error ? { ...stdSerializers.err(error) } : error }, what);
    process.exit(1);
  };
  process.on('uncaughtException', (error) => exitWithError(error, 'uncaught exception'));
  process.on('unhandledRejection', (reason) => exitWithError(reason, 'unhandled rejection'));
  const signal = abortOnSignal(log, spec.stopTimeoutMs ?? defaultStopTimeoutMs);
  try {
    log.info({ version: versionInfo.gitVersion, node: process.version }, 'starting');
    const component = spec.component ?? spec.name;
    setProcessName(component, log);
    requirePemFlags(flags);
    const { loaded } = startWatchdog(log, spec.loadsData === true);
    freeMemoryWhenIdle();
    const health = new Health(new ZPages(component, { ...spec.flags, ...commonFlags }, flags));
    const metrics = createMetrics();
    registerCertificateExpiration(metrics, flags);
    await using _spans = tracing && (await openTracing(spec.name, tracing, log, metrics));
    await spec.run({ flags, configuration, log, signal, health, metrics, version: versionInfo, loaded });
  } catch (error) {
    if (!signal.aborted || !isAbort(error, signal)) return exitWithError(error, 'failed');
  }
  if (!signal.aborted) return exitWithError(undefined, 'ended without a stop signal');
  log.info('stopped');
  process.exit(0);
}

async function readFlags<F extends FlagTable>(
  spec: DaemonSpec<F>,
  argv: readonly string[],
): ReturnType<typeof parseFlags<F>> {
  try {
    return await parseFlags({ ...spec, version: versionInfo.gitVersion }, spec.flags, argv);
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    process.stderr.write(`error: ${error.message}\n`);
    process.exit(1);
  }
}

function abortOnSignal(log: Logger, timeoutMs: number): AbortSignal {
  const controller = new AbortController();
  const stop = (name: NodeJS.Signals): void => {
    if (controller.signal.aborted) {
      log.warn({ signal: name }, 'second signal, exiting at once');
      process.exit(1);
    }
    log.info({ signal: name }, 'stopping');
    setTimeout(() => {
      log.error({ timeoutMs }, 'not stopped in time, exiting');
      process.exit(1);
    }, timeoutMs).unref();
    controller.abort(new DOMException(`stopped by ${name}`, 'AbortError'));
  };
  process.on('SIGTERM', stop);
  process.on('SIGINT', stop);
  return controller.signal;
}

function isAbort(error: unknown, signal: AbortSignal): boolean {
  return error === signal.reason || (error instanceof Error && error.name === 'AbortError');
}
