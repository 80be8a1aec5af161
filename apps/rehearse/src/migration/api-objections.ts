import { resources } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { defaults } from '@wherry/apiserver';
import type { RestClient } from '@wherry/client';
import { countOf, isKubernetes, titleOf } from '@wherry/diagnosis';
import type { MigrationFinding } from '@wherry/rehearsal/migration/report';
import { builtInResourceOf } from '../copy/decode-source.ts';
import { submitObject, type Objection } from '../copy/submit-object.ts';
import type { Advice, OldCluster } from './old-cluster.ts';

const maxMessageLength = 400;

/** Asks the apiserver of the copy about each object, until the signal aborts. */
export async function findObjections(
  old: OldCluster,
  client: RestClient,
  signal: AbortSignal,
): Promise<{ findings: MigrationFinding[]; gaps: string[] }> {
  const findings: MigrationFinding[] = [];
  const gaps: string[] = [];
  for (const [index, object] of old.moving.entries()) {
    if (signal.aborted) {
      gaps.push(
        `The time ran out before the validation of ${countOf(old.moving.length - index, 'object')}. Allow more with --timeout.`,
      );
      break;
    }
    const resource = builtInResourceOf(object);
    for (const objection of resource ? await submitObject(client, resource, object) : []) {
      if (objection.type === 'failed') gaps.push(`The validation of ${titleOf(object)} failed: ${objection.message}`);
      else findings.push(old.changeOf(object, adviceFor(objection)));
    }
  }
  return { findings, gaps };
}

/** Finds the objects of a kind that Wherry lacks, and those that a client has written in a version that it lacks. */
export function findUnservedApis(old: OldCluster, servedKinds: readonly string[]): MigrationFinding[] {
  return old.moving.flatMap((object) => {
    // A record of a version that the old cluster lacks too is left from before an upgrade.
    const written = (object.metadata.managedFields ?? [])
      .filter((entry) => !entry.subresource && !isKubernetes(entry))
      .map(({ apiVersion }) => apiVersion)
      .filter((apiVersion) => servedKinds.includes(`${apiVersion}/${object.kind}`));
    const unserved = [object.apiVersion, ...written].find(
      (apiVersion) => !builtInResourceOf({ ...object, apiVersion }),
    );
    if (unserved === undefined) return [];
    const cause = `Wherry does not serve ${object.kind} in ${unserved}.`;
    return old.changeOf(object, { level: 'problem', reason: 'UnservedApi', cause, change: successorOf(object) });
  });
}

function successorOf({ kind }: KubeObject): string {
  const successor = resources.find((one) => one.kind === kind);
  if (successor !== undefined) return `Convert the manifest to ${successor.group}/${successor.version}.`;
  if (kind === 'PodSecurityPolicy')
    return 'Leave it out, and give the namespaces the labels of Pod Security Admission.';
  return 'Leave it out. Programs that need this kind do not work.';
}

function adviceFor({ type, message }: Objection): Advice {
  const text = message.length > maxMessageLength ? `${message.slice(0, maxMessageLength)}...` : message;
  if (type === 'warning')
    return {
      level: 'note',
      reason: 'Warning',
      cause: text,
      change: 'Optional. Wherry accepts the object, and upstream gives this warning too.',
    };
  if (type === 'unsupported') {
    const change = message.includes('cannot mount')
      ? 'Use a CSI driver for this storage, or copy the data into another volume.'
      : 'Remove or replace it. See docs/unsupported.md.';
    return { level: 'problem', reason: 'UnsupportedField', cause: text, change };
  }
  const change = message.includes(defaults.serviceNodePortRange)
    ? 'Choose a port of that range, or widen it with the setting apiserver.service-node-port-range.'
    : 'Correct the field that the message names.';
  return { level: 'problem', reason: 'Refused', cause: `Wherry refuses it: ${text}`, change };
}
