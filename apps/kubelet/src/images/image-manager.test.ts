import { copyFile, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Secret } from '@wherry/api';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { RegistryLogin, ImageService } from '../runtime/image-service.ts';
import { ImageManager } from './image-manager.ts';
import { PullRecords } from './pull-records.ts';
import { findNodeCredentials, findRegistryCredentials } from './registry-credentials.ts';

const log = { debug() {}, info() {}, warn() {}, error() {} };
const image = 'r.example.com/team/web:1';
const id = `sha256:${'1'.repeat(64)}`;
const byDigest = `r.example.com/team/web@sha256:${'2'.repeat(64)}`;

/** Fakes the images of a node, and a registry that has one image. */
class FakeImages {
  /** Names of the image; empty while the node does not have it. */
  tags: string[] = [];
  /** The users that the registry accepts; undefined stands for anonymous pulls. */
  accepted: (string | undefined)[] = ['owner'];
  /** The users of all pulls. */
  readonly requested: (string | undefined)[] = [];
  /** Runs when the image is on the node, before the pull ends. */
  duringPull = (): Promise<unknown> => Promise.resolve();

  async verifyLogin(_: string, login: RegistryLogin | undefined): Promise<void> {
    const user = login?.username;
    this.requested.push(user);
    if (!this.accepted.includes(user))
      throw new Error(`${user ?? 'anonymous'}: ${login?.password ?? 'no login'} is wrong`);
  }

  async pull(name: string, login: RegistryLogin | undefined): Promise<void> {
    // Like Docker, the fake has a copy of the manifest.
    if (name !== byDigest || this.tags.length === 0) await this.verifyLogin(name, login);
    this.tags.push(name);
    await this.duringPull();
  }

  async list(): Promise<{ id: string }[]> {
    return this.tags.length === 0 ? [] : [{ id }];
  }

  async status(name: string): Promise<object | undefined> {
    const isPresent = this.tags.length > 0 && [id, id.slice(0, 12), byDigest, ...this.tags].includes(name);
    return isPresent ? { id, tags: this.tags, digests: [byDigest] } : undefined;
  }
}

let file: string;
let engine: FakeImages;
let images: ImageManager;
beforeEach(async () => {
  file = join(await mkdtemp(join(tmpdir(), 'pulls-')), 'records.json');
  engine = new FakeImages();
  images = await startManager();
});
afterEach(() => rm(join(file, '..'), { recursive: true }));

async function startManager(path = file, pulledIds: string[] = []): Promise<ImageManager> {
  const service = engine as unknown as ImageService;
  return new ImageManager(
    service,
    () => 0,
    (_, run) => run(),
    await PullRecords.open(service, path, log, pulledIds),
  );
}

function secretOf(
  username: string,
  { uid = username, password = `password-of-${username}`, host = 'r.example.com' } = {},
): Secret {
  const config = JSON.stringify({ auths: { [host]: { username, password } } });
  return { metadata: { namespace: 'default', name: 'login', uid }, data: { '.dockerconfigjson': btoa(config) } };
}
const owner = secretOf('owner');
const pull = (...secrets: Secret[]) => images.pull(image, findRegistryCredentials(image, secrets));

async function outcome(name: string, ...secrets: Secret[]): Promise<string> {
  return (await images.findLocally(name, 'IfNotPresent', async () => secrets)).outcome;
}

test('a rejected pull is repeated with the next credentials, and only the accepted ones are recorded', async () => {
  expect(await pull(secretOf('a'), owner, secretOf('c'))).toBeUndefined();
  expect(engine.requested).toEqual(['a', 'owner']);
  expect([await outcome(image, secretOf('a')), await outcome(image, owner)]).toEqual(['pull', 'present']);
});

test('the error of a pull contains the reason for each of the credentials, and no password', async () => {
  const error = '[a: [redacted] is wrong, b: [redacted] is wrong]';
  expect(await pull(secretOf('a'), secretOf('b'))).toEqual({ error, delayMs: 10_000 });
  expect(await pull()).toMatchObject({ error: 'anonymous: no login is wrong' });
});

test('the error of a pull contains no identity token', async () => {
  vi.spyOn(engine, 'pull').mockRejectedValueOnce(new Error('sesame has expired'));
  const login = { username: '', password: '', identityToken: 'sesame', server: 'r.example.com', secret: undefined };
  expect((await images.pull(image, [login]))?.error).toContain('[redacted] has expired');
});

const loginOfNode = (username: string) => findNodeCredentials(image, { auths: { 'r.example.com': { username } } });

test('all pods can use an image that was pulled with the login of the node', async () => {
  expect(await images.pull(image, loginOfNode('owner'))).toBeUndefined();
  expect([engine.requested, await outcome(image)]).toEqual([['owner'], 'present']);
});

test('a public image is pulled although the registry rejects the login of the node', async () => {
  engine.accepted = [undefined];
  expect(await images.pull(image, loginOfNode('outdated'))).toBeUndefined();
  expect(engine.requested).toEqual(['outdated', undefined]);
});

describe('an image that was pulled with credentials', () => {
  beforeEach(async () => void (await pull(owner)));

  test.each([image, byDigest, id, id.slice(0, 12)])(
    'is present as %s only for pods with these credentials',
    async (name) => {
      images = await startManager();
      expect(await outcome(name)).toBe('pull');
      expect(await outcome(name, secretOf('other'))).toBe('pull');
      expect(await outcome(name, secretOf('owner', { uid: 'guess', password: 'guess' }))).toBe('pull');
      expect(await outcome(name, owner)).toBe('present');
    },
  );

  test('cannot be pulled by digest without credentials that the registry accepts', async () => {
    expect(await images.pull(byDigest, [])).toMatchObject({ error: 'anonymous: no login is wrong' });
    const other = secretOf('other');
    expect(await images.pull(byDigest, findRegistryCredentials(image, [other]))).toMatchObject({
      error: 'other: [redacted] is wrong',
    });
    expect([await outcome(image), await outcome(image, other)]).toEqual(['pull', 'pull']);
    expect(await images.pull(byDigest, findRegistryCredentials(image, [owner]))).toBeUndefined();
  });

  test('counts as missing for other pods with the policy Never', async () => {
    expect(await images.findLocally(image, 'Never', async () => [])).toMatchObject({ reason: 'ErrImageNeverPull' });
  });

  test('is present for a copy of the Secret, and for the same Secret with a new password', async () => {
    expect(await outcome(image, secretOf('owner', { uid: 'copy', host: '*.example.com' }))).toBe('present');
    expect(await outcome(image, secretOf('owner', { uid: 'copy', password: 'new' }))).toBe('present');
  });

  test('is present for other credentials after the registry has accepted them', async () => {
    engine.accepted.push('other');
    await pull(secretOf('other'));
    expect([await outcome(image, secretOf('other')), await outcome(image)]).toEqual(['present', 'pull']);
  });

  test('is present for all pods after an anonymous pull, but not after one from another repository', async () => {
    engine.accepted.push(undefined);
    await images.pull('mirror.example.com/web:1', []);
    expect(await outcome(image)).toBe('pull');
    await pull();
    expect(await outcome(image)).toBe('present');
  });

  test('is present for all pods under a tag of an administrator, and after it was loaded', async () => {
    engine.tags.push('mine:1');
    expect([await outcome('mine:1'), await outcome(image)]).toEqual(['present', 'pull']);
    await images.noteLoaded(id);
    expect(await outcome(image)).toBe('present');
  });

  test('is verified again for the oldest of more than 100 Secrets', async () => {
    const users = Array.from({ length: 100 }, (_, index) => `user${index}`);
    engine.accepted = users;
    for (const user of users) await pull(secretOf(user));
    expect([await outcome(image, owner), await outcome(image, secretOf('user0'))]).toEqual(['pull', 'present']);
  });

  test('has a private record with a version and without the password', async () => {
    const text = await readFile(file, 'utf8');
    expect(JSON.parse(text)).toMatchObject({ version: 1, images: [{ id }], intents: [] });
    expect(text).not.toContain('password-of-owner');
    expect((await stat(file)).mode & 0o777).toBe(0o600);
  });

  test('loses its record after it was removed', async () => {
    engine.tags = [];
    await pull(secretOf('other'));
    expect(await readFile(file, 'utf8')).not.toContain(id);
  });

  test.each(['{"version":1,"ima', '{"version":2}', '{"version":1}'])(
    'is verified again if the records are %s',
    async (text) => {
      await writeFile(file, text);
      images = await startManager(file, [id]);
      expect(await outcome(image, owner)).toBe('pull');
      await pull(owner);
      expect(await outcome(image, owner)).toBe('present');
    },
  );
});

test('an image that was on the node before is present for all pods, also after a pull with credentials', async () => {
  engine.tags = [image];
  await pull(owner);
  const readSecrets = () => Promise.reject(new Error('the apiserver is not needed'));
  expect(await images.findLocally(image, 'IfNotPresent', readSecrets)).toMatchObject({ outcome: 'present' });
});

test('an image is protected before its pull has ended, and after a kubelet was killed at that time', async () => {
  const during: string[] = [];
  engine.duringPull = async () => {
    during.push(await outcome(image), await outcome(id));
    await copyFile(file, `${file}.killed`);
  };
  await pull(owner);
  expect(during).toEqual(['pull', 'pull']);
  images = await startManager(`${file}.killed`);
  expect([await outcome(image), await outcome(id)]).toEqual(['pull', 'pull']);
});

test('an image is protected if the answer to its pull was lost', async () => {
  engine.duringPull = () => Promise.reject(new Error('socket hang up'));
  expect(await pull(owner)).toMatchObject({ error: 'socket hang up' });
  expect(await outcome(image)).toBe('pull');
});

test('an image that is built after a failed pull of its name is present for all pods', async () => {
  await pull(secretOf('other'));
  engine.tags = [image];
  images = await startManager();
  expect(await outcome(image)).toBe('present');
});

describe.each([undefined, 'Always', 'IfNotPresent'])('with the pull policy %s', (policy) => {
  const find = (name: string) => images.findLocally(name, policy, async () => []);
  const hosts = ['', 'docker.io/', 'index.docker.io/', 'Docker.IO/', 'registry-1.docker.io:443/', 'mirror.gcr.io/'];

  test.each(hosts)('%swherry/demo:1 is never pulled, and runs if the node has it', async (host) => {
    const message = expect.stringContaining('wherry maintain --demo-image');
    expect(await find(`${host}wherry/demo:1`)).toEqual({ outcome: 'refused', reason: 'ErrImageNeverPull', message });
    engine.tags.push('wherry/demo:1');
    expect(await find(`${host}wherry/demo:1`)).toEqual({ outcome: 'present', id });
  });

  test.each(['wherry/demo', 'wherry/dmeo:1', `wherry/demo@${id}`])('%s is never pulled', async (name) => {
    expect(await find(name)).toMatchObject({ outcome: 'refused' });
  });

  test.each(['r.example.com/wherry/demo:1', 'team/wherry/a:1', 'wherry:5000/a'])('%s is pulled', async (name) => {
    expect(await find(name)).toMatchObject({ outcome: 'pull' });
  });
});

test('a pull is cancelled only when no pod has waited for it for some seconds', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const signals: (AbortSignal | undefined)[] = [];
  engine.pull = (_name, _login, signal?: AbortSignal) => new Promise(() => signals.push(signal));
  const addPod = () => {
    const pod = new AbortController();
    void images.pull(image, [], pod.signal);
    return pod;
  };
  const cancelledAfter = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms);
    return signals.map((signal) => signal?.aborted);
  };
  const first = addPod();
  addPod().abort();
  expect(await cancelledAfter(60_000)).toEqual([false]);
  first.abort();
  expect(await cancelledAfter(1_000)).toEqual([false]);
  const successor = addPod();
  expect(await cancelledAfter(60_000)).toEqual([false]);
  successor.abort();
  expect(await cancelledAfter(60_000)).toEqual([true]);
  addPod();
  expect(await cancelledAfter(0)).toEqual([true, false]);
});
