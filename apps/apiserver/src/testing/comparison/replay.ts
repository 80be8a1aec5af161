import { deepEqual, isMap } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import type { Json } from '../maximal.ts';
import { formatChange, type Change } from './changes.ts';
import type { Recording } from './record.ts';
import { Session, type Answer, type Scenario } from './session.ts';

export interface Difference {
  /** Whether the status codes differ, or else the causes of the refusal, or else the accepted objects. */
  readonly aspect: 'code' | 'causes' | 'object';
  readonly scenario: Scenario;
  readonly changes: readonly Change[];
  readonly upstream: Answer;
  readonly wherry: Answer;
  /** The fields in which the accepted objects differ. */
  readonly fields: readonly string[];
}

/** Values that depend on the server, the time or chance. */
const arbitraryFields =
  /^(uid|resourceVersion|managedFields|creationTimestamp|clusterIPs?|nodePort|healthCheckNodePort|token|expirationTimestamp|timeAdded|last\w+Time|.*controller-uid|userInfo|extra)$/;

/** Sends the requests of a recording to Wherry, and returns the answers that differ from upstream's. */
export async function* replay(client: RestClient, recording: Recording): AsyncIterable<Difference> {
  const session = new Session(client, recording);
  try {
    await session.open();
    const answers = await session.askAll(recording.cases.map(([changes]) => changes));
    for (const [index, [changes, upstream]] of recording.cases.entries()) {
      const wherry = answers[index]!;
      const fields = upstream.object && wherry.object ? differingFields(upstream.object, wherry.object, '') : [];
      const about = { scenario: recording, changes, upstream, wherry, fields };
      if (upstream.code !== wherry.code) yield { ...about, aspect: 'code' };
      else if (!deepEqual(upstream.causes, wherry.causes)) yield { ...about, aspect: 'causes' };
      else if (fields.length > 0) yield { ...about, aspect: 'object' };
    }
  } finally {
    await session.close();
  }
}

export function formatDifference({ scenario, changes, upstream, wherry, fields }: Difference): string {
  const format = ({ code, message = '' }: Answer) => `${code} ${message.replaceAll('\n', ' ').slice(0, 400)}`;
  const request = `${scenario.type}, ${scenario.verb}: ${changes.map(formatChange).join('; ')}`;
  const answers = fields.length > 0 ? fields : [`upstream: ${format(upstream)}`, `Wherry:   ${format(wherry)}`];
  return [request, ...answers].join('\n  ');
}

/** Go writes some empty fields as null, which Wherry leaves out. */
function differingFields(theirs: unknown, ours: unknown, path: string): string[] {
  if ((isMap(theirs) && isMap(ours)) || (Array.isArray(theirs) && Array.isArray(ours))) {
    return [...new Set([...Object.keys(theirs), ...Object.keys(ours)])]
      .filter((name) => !arbitraryFields.test(name))
      .flatMap((name) => differingFields((theirs as Json)[name], (ours as Json)[name], `${path}.${name}`));
  }
  const isEmpty = (value: unknown) => value === null || value === undefined || deepEqual(value, []);
  if (theirs === ours || (isEmpty(theirs) && isEmpty(ours))) return [];
  return [`${path.slice(1)}: ${JSON.stringify(theirs)} in upstream, ${JSON.stringify(ours)} in Wherry`];
}
