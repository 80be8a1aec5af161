import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { readClosedGaps } from './closed-gaps.ts';
import { formatDifference, replay } from './replay.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const byType = Map.groupBy(readClosedGaps(), ({ type, verb }) => `${verb} of a ${type}`);

test.each([...byType])('%s is accepted or refused as in upstream', async (_, recordings) => {
  const found: string[] = [];
  for (const recording of recordings) {
    for await (const difference of replay(cluster.client, recording)) {
      // A refusal may have further causes. None is recorded where upstream's field path is misspelled or incomplete.
      const { aspect, upstream, wherry } = difference;
      const sharesCause =
        upstream.causes.length === 0 || upstream.causes.some((cause) => wherry.causes.includes(cause));
      if (aspect === 'code' || !sharesCause) found.push(formatDifference(difference));
    }
  }
  expect(found).toEqual([]);
});
