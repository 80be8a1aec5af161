import type { Pod } from '@wherry/api';
import { expect, test } from 'vitest';
import type { HttpLoad } from '../../harness/hosts/load.ts';
import { identities } from '../../harness/hosts/served.ts';
import { changes, type Kubectl, type Recorded } from './recorded.ts';
import { boatsPath, type Observed, settings, startsOf } from './user-cluster.ts';

/** A cluster that was created with the released version and upgraded to this one. */
export interface Upgraded {
  kubectl: Kubectl;
  before: Observed;
  after: Observed;
  /** Clients of the Service that were running during the upgrade. They are stopped now. */
  clients: readonly HttpLoad[];
}

/** Requests the API with the token that the pod received at its start. @returns the status codes */
const asPod = `
  const read = (name) => fs.readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/' + name);
  const headers = { authorization: 'Bearer ' + read('token') };
  for (const kind of ['configmaps', 'secrets'])
    https.get('https://kubernetes.default.svc/api/v1/namespaces/kept/' + kind, { ca: read('ca.crt'), headers },
      (answer) => { console.log(kind, answer.statusCode); answer.resume(); });`;

/** Defines the tests that all upgrades must pass, in the calling file. */
export function itKeepsThePromises(upgraded: () => Upgraded): void {
  test('all objects exist and are unchanged', () => {
    const { before, after } = upgraded();
    expect(before.objects.length).toBeGreaterThan(200);
    expect(changes(before.objects, after.objects)).toEqual([]);
  });

  test('no container was restarted', () => {
    const { before, after } = upgraded();
    const pods = ({ objects }: Observed): Pod[] =>
      objects.filter(({ kind, metadata }) => kind === 'Pod' && metadata.namespace === 'kept') as unknown as Pod[];
    expect(pods(before)).toHaveLength(5);
    expect(identities(pods(after))).toEqual(identities(pods(before)));
    const restarts = pods(after).flatMap(({ status }) => status?.containerStatuses?.map((one) => one.restartCount));
    expect(restarts).toEqual([0, 0, 0, 0, 0]);
  });

  test('the files on claims are there', () => {
    const { before, after } = upgraded();
    expect(before.starts).toEqual(['log-0 started\n', 'log-1 started\n']);
    expect(after.starts).toEqual(before.starts);
  });

  test('custom resources are served in all their versions, and their schema holds', async () => {
    const { before, after, kubectl } = upgraded();
    const names = (boats: Recorded[]): string[] => boats.map(({ metadata }) => metadata.name);
    expect(before.boats.map(names)).toEqual([
      ['dinghy', 'wherry'],
      ['dinghy', 'wherry'],
    ]);
    expect(after.boats).toEqual(before.boats);
    const boat = { apiVersion: 'upgrade.example.com/v1', kind: 'Boat', metadata: { name: 'new' }, spec: { length: 0 } };
    const create = (length: number): Promise<string> =>
      kubectl(['create', `--raw=${boatsPath}/v1/namespaces/kept/boats`, '--filename=-'], {
        input: JSON.stringify({ ...boat, spec: { length } }),
      });
    await expect(create(0)).rejects.toThrow('should be greater than or equal to 1');
    expect(JSON.parse(await create(1))).toMatchObject({ spec: { length: 1, flag: 'none' } });
  });

  test('a watch goes on from where it was', async () => {
    const { before, kubectl } = upgraded();
    await kubectl(['create', 'configmap', 'made-later', '--namespace=kept']);
    const from = `watch=true&timeoutSeconds=1&resourceVersion=${before.revision}`;
    const events = (await kubectl(['get', `--raw=${settings}?${from}`])).trim().split('\n');
    expect(events.map((line) => JSON.parse(line) as { type: string; object: Recorded })).toMatchObject([
      // This object was created before the upgrade, after the resourceVersion was read.
      { type: 'ADDED', object: { metadata: { name: 'made-before' } } },
      { type: 'ADDED', object: { metadata: { name: 'made-later' } } },
    ]);
  });

  test('pods go on using the API, as far as they may', async () => {
    const said = await upgraded().kubectl(['exec', '--namespace=kept', 'deployment/web', '--', 'node', '-e', asPod]);
    expect(said.trim().split('\n').toSorted()).toEqual(['configmaps 200', 'secrets 403']);
  });

  test('a new pod starts, and finds the files of the one before', async () => {
    const { kubectl } = upgraded();
    await kubectl(['delete', 'pod', 'log-0', '--namespace=kept']);
    await kubectl(['rollout', 'status', 'statefulset/log', '--namespace=kept', '--timeout=60s']);
    expect(await startsOf(kubectl, 'log-0')).toBe('log-0 started\nlog-0 started\n');
  });

  test('the Service answered all the while', () => {
    const { clients } = upgraded();
    expect(clients.flatMap(({ failures }) => failures)).toEqual([]);
    for (const { answeredMs } of clients) expect(answeredMs.length).toBeGreaterThan(50);
  });
}
