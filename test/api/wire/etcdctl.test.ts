import { existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { kubeRequestCases } from '@wherry/store/etcd-contract';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { isSoak } from '../../harness/soak.ts';
import { eventually } from '../../harness/wait.ts';
import { clientOf, etcdctl, makePki, type Pki, type Side, startOurs, startTheirs, untilReady } from './etcd-sides.ts';
import { etcdctlScenarios } from './etcdctl-lines.ts';
import { EtcdctlSide } from './etcdctl-side.ts';

if (!existsSync(etcdctl)) throw new Error('no etcdctl: run scripts/test etcd');

const dir = mkdtempSync(join(tmpdir(), 'wherry-etcdctl-'));
let sides: Side[] = [];

let pki: Pki;

beforeAll(async () => {
  pki = await makePki(dir);
  sides = await Promise.all([startOurs(dir, pki), startTheirs(pki)]);
  for (const side of sides) await untilReady(side, pki);
});
afterAll(async () => {
  for (const side of sides) await side[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true });
});

describe('etcdctl', () => {
  let players: EtcdctlSide[] = [];
  beforeAll(() => {
    // The scenarios run on both sides at the same time, so each side needs its own folder.
    players = sides.map((side) => new EtcdctlSide(side, pki, mkdtempSync(join(dir, 'player-'))));
  });

  for (const scenario of etcdctlScenarios) {
    test(`${scenario.name} with the same output as with etcd`, async () => {
      const [ours, theirs] = await Promise.all(players.map((player) => player.play(scenario)));
      expect(ours).toEqual(theirs);
    });
  }
});

describe('etcdctl with Wherry’s etcd API', () => {
  test('mirrors keys', async () => {
    const { url } = ours();
    const { ca, client } = pki;
    const player = new EtcdctlSide(ours(), pki, dir);
    for (const key of ['a', 'b']) await player.run(`put source/${key} ${key}`);
    const tls = `--dest-cacert=${ca} --dest-cert=${client.cert} --dest-key=${client.key}`;
    const stop = new AbortController();
    const mirroring = player.run({
      line: `make-mirror --prefix=source/ --dest-prefix=mirror/ ${tls} ${new URL(url).host}`,
      signal: stop.signal,
    });
    const mirrored = async () => (await player.run('get mirror/ --prefix')).out;
    await eventually(async () => expect(await mirrored()).toBe('mirror/a\na\nmirror/b\nb\n'));
    await player.run('del source/a');
    await player.run('put source/b new');
    await eventually(async () => expect(await mirrored()).toBe('mirror/b\nnew\n'));
    stop.abort();
    await mirroring;
  });

  test('saves a snapshot and accepts it as complete', async () => {
    const { code } = await new EtcdctlSide(ours(), pki, dir).run('snapshot save $DIR/whole');
    expect([code, statSync(join(dir, 'whole')).size % 512]).toEqual([0, 32]);
  });

  // Puts load on the machine for a minute.
  test.runIf(isSoak)('runs its performance check', async () => {
    const { out } = await new EtcdctlSide(ours(), pki, dir).run('check perf --load=s --auto-compact');
    expect(out).toMatch(/Throughput is \d+ writes\/s/);
    expect(out).toMatch(/Slowest request took/);
  });
});

const ours = (): Side => sides.find((side) => side.name === 'ours') as Side;

describe.each(['ours', 'etcd'] as const)('the requests of an upstream kube-apiserver with %s', (name) => {
  for (const [i, { name: sentence, run }] of kubeRequestCases.entries()) {
    test(sentence, async () => {
      const client = clientOf(sides.find((side) => side.name === name) as Side, pki);
      try {
        await run({ client, prefix: `/case${i}/` });
      } finally {
        client.close();
      }
    });
  }
});
