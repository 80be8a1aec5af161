import { readSnapshot, type Snapshot } from '@wherry/diagnosis';
import { host } from '../client/host.ts';
import { isForbidden, request } from '../client/request.ts';
import { streamLines } from '../client/stream.ts';
import type { Moment } from '../state/moment.ts';

/** Time for which a forbidden path is not requested again. Each denial is an error in the browser's console. */
const denialMs = 60_000;
const denials = new Map<string, { readonly error: Error; readonly untilMs: number }>();

/** Reads the objects that the diagnosis needs: those of a namespace or of the cluster, now or at a past moment. */
export function readCluster(namespace: string | undefined, moment?: Moment): Promise<Snapshot> {
  const nowMs = moment === undefined ? host.nowMs() : Date.parse(moment.time);
  return readSnapshot((path, accept) => get(path, accept, moment), { namespace, nowMs });
}

async function get(path: string, accept: string | undefined, moment: Moment | undefined): Promise<unknown> {
  // The logs of a past moment are not known.
  if (/\/log(\?|$)/.test(path)) return moment === undefined ? readLog(path) : '';
  const denial = denials.get(path);
  if (denial !== undefined && denial.untilMs > Date.now()) throw denial.error;
  // A continue token already contains the version.
  const isPast = moment !== undefined && !path.includes('continue=');
  const separator = path.includes('?') ? '&' : '?';
  const version = isPast ? `${separator}resourceVersionMatch=Exact&resourceVersion=${moment.resourceVersion}` : '';
  try {
    return await request('GET', path + version, { accept });
  } catch (error) {
    if (isForbidden(error)) denials.set(path, { error: error as Error, untilMs: Date.now() + denialMs });
    throw error;
  }
}

const logTimeoutMs = 5_000;

/** Reads a log as a stream, because a missing log is normal and browsers report only failed requests as errors. */
async function readLog(path: string): Promise<string> {
  return (await Array.fromAsync(streamLines(path, { signal: AbortSignal.timeout(logTimeoutMs) }))).join('\n');
}
