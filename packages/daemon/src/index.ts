export { electionFlags } from './election-flags.ts';
export {
  booleanFlag,
  durationFlag,
  flagName,
  integerFlag,
  listFlag,
  mapFlag,
  parseFlagValue,
  stringFlag,
  type FlagSpec,
  type FlagTable,
  type FlagValues,
} from './flags.ts';
export type { HealthResponse } from './health/health-response.ts';
export { Health, type HealthCheck } from './health/health.ts';
export { listenHost } from './listen-host.ts';
export { checkLog, createLogger, type Logger, type LoggerOptions } from './logger.ts';
export { commonFlags, flagDefaultText, FlagError, parseFlags } from './parse-flags.ts';
export { runDaemon, type DaemonContext, type DaemonSpec } from './run-daemon.ts';
export { serveHealth, type HealthServer, type ServeHealthOptions, type ServingTls } from './health/serve-health.ts';
export { keepAliveMs, secureTls } from './health/server-settings.ts';
export { type CheckContext, checkFlag, checkListenAddress, checkWritableFile } from './start-checks.ts';
export { tracingFlags } from './tracing.ts';
export { readVersionInfo, versionInfo, type VersionInfo, wherryVersion } from './version.ts';
export { ZPages } from './health/z-pages.ts';
