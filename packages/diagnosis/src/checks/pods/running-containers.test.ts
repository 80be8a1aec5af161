import { expect, test } from 'vitest';
import { examine, readSnapshot } from '../../index.ts';

const startedAt = '2026-01-01T00:00:00Z';
const nowMs = Date.parse('2026-01-01T01:00:00Z');
const pod = {
  metadata: { name: 'dns', namespace: 'kube-system', uid: 'dns', creationTimestamp: startedAt },
  spec: { nodeName: 'n', containers: [{ name: 'app', image: 'dns' }] },
  status: {
    phase: 'Running',
    conditions: [{ type: 'Ready', status: 'True' }],
    containerStatuses: [{ name: 'app', ready: true, restartCount: 0, state: { running: { startedAt } } }],
  },
};

test.for([
  { name: 'an old warning gets no note', level: 40, time: startedAt, reasons: [] },
  { name: 'a recent warning gets a note', level: 40, time: '2026-01-01T00:59:30Z', reasons: ['ErrorInLog'] },
  { name: 'a warning with an invalid time gets a note', level: 40, time: 'now', reasons: ['ErrorInLog'] },
  { name: 'an old error gets a note', level: 50, time: startedAt, reasons: ['ErrorInLog'] },
])('in the log of a ready add-on, $name', async ({ level, time, reasons }) => {
  const get = (path: string) => Promise.resolve({ metadata: {}, items: path.includes('/pods?') ? [pod] : [] });
  const snapshot = await readSnapshot(get, { nowMs });
  const logs = { 'kube-system/dns/app': [JSON.stringify({ level, time, msg: 'list or watch failed' })] };
  expect(examine({ ...snapshot, logs }).notes.map(({ reason }) => reason)).toEqual(reasons);
});
