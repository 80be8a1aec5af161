import { once } from 'node:events';
import { lstatSync, readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { join } from 'node:path';
import { fileVersion } from '../../host/files/file-changes.ts';
import { readJsonFile } from '../../host/files/record-file.ts';
import { hasAddress } from '../../host/network/host-address.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { startTimeOf } from '../../host/processes/proc.ts';

const apiTimeoutMs = 5_000;

/**
 * Records that `wherry maintain` had nothing to do, and lists the inputs of that decision. While they stay the same, the
 * command need not run. Comparing them needs none of the command's rules, and so little code and time.
 */
export interface IdleRecord {
  version: 1;
  fromMs: number;
  untilMs: number;
  inputs: HostInputs;
  hostState: string;
  api: ApiInputs;
  apiState: string;
  /** Readers check the images themselves, because the supervisor has the runtime's events for that. */
  images: { endpoint: string; names: string[] };
}

export interface HostInputs {
  files: string[];
  addresses: string[];
  /** The running daemons. Their start times also reveal a reboot, and a clock that was set. */
  pids: number[];
}

export interface ApiInputs {
  objectUrls: string[];
  caFile: string;
  certFile: string;
  keyFile: string;
}

export function idleRecordPath(paths: ClusterPaths): string {
  return join(paths.run, 'maintenance.json');
}

/** Returns the record if it has not expired, and neither the host nor the objects in the API have changed. */
export async function findCurrentIdleRecord(paths: ClusterPaths, now: Date): Promise<IdleRecord | undefined> {
  try {
    const record = readJsonFile<IdleRecord>(idleRecordPath(paths)).value;
    if (record?.version !== 1 || now.getTime() < record.fromMs || now.getTime() > record.untilMs) return undefined;
    if (readHostState(paths, record.inputs) !== record.hostState) return undefined;
    return (await readApiState(record.api)) === record.apiState ? record : undefined;
  } catch {
    // The command runs instead. It replaces a damaged record, and tries the other apiservers.
    return undefined;
  }
}

export function readHostState(paths: ClusterPaths, { files, addresses, pids }: HostInputs): string {
  const hasLink = lstatSync(paths.kubeletLink, { throwIfNoEntry: false }) !== undefined;
  return JSON.stringify([files.map(fileVersion), addresses.map(hasAddress), pids.map(startTimeOf), hasLink]);
}

/** Returns the versions of the objects. Loading the API client would take longer than the whole comparison. */
export async function readApiState({ objectUrls, caFile, certFile, keyFile }: ApiInputs): Promise<string> {
  const options = {
    ca: readFileSync(caFile),
    cert: readFileSync(certFile),
    key: readFileSync(keyFile),
    headers: { 'user-agent': 'wherry' },
    signal: AbortSignal.timeout(apiTimeoutMs),
  };
  const versions = [];
  for (const url of objectUrls) {
    const request = get(url, options);
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    const [chunks] = await Promise.all([response.toArray(), once(request, 'close')]);
    const { statusCode } = response;
    if (statusCode !== 200 && statusCode !== 404) throw new Error(`${url} returned status ${statusCode}`);
    const object = JSON.parse(Buffer.concat(chunks).toString()) as { metadata?: { resourceVersion?: string } };
    versions.push(object.metadata?.resourceVersion);
  }
  return JSON.stringify(versions);
}
