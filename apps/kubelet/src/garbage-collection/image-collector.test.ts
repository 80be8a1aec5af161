import { expect, test } from 'vitest';
import type { ImageService } from '../runtime/image-service.ts';
import { ImageCollector, type ImageCollectorOptions } from './image-collector.ts';
import type { PulledImages } from './pulled-images.ts';

const log = { debug() {}, info() {}, warn() {}, error() {} };
const policy = { highPercent: 85, lowPercent: 80, minAgeMs: 100, maxAgeMs: 0 };

/** A node with images of 30 bytes each on a filesystem of 1000 bytes. `ages` are the times of their pulls by id. */
function node(ages: Readonly<Record<string, number>>, options: Partial<ImageCollectorOptions> = {}) {
  const present = new Set(Object.keys(ages));
  const state = { availableBytes: 100, nowMs: 1_000, used: [] as string[], events: [] as string[], broken: '' };
  const remove = async (id: string): Promise<void> => {
    if (id === state.broken) throw new Error('image is in use');
    present.delete(id);
    state.availableBytes += 30;
  };
  const imageService = {
    list: async () => [...present].map((id) => ({ id, tags: [], digests: [], sizeBytes: 30 })),
    listUsed: async () => new Set(state.used),
    remove,
  } as unknown as ImageService;
  const records = new Map(Object.entries(ages).map(([id, pulledAtMs]) => [id, { id, tags: [], pulledAtMs }]));
  const pulled = {
    get all() {
      return [...records.values()];
    },
    forget: async (id: string) => void records.delete(id),
  };
  const collector = new ImageCollector({
    imageService,
    pulled: pulled as unknown as PulledImages,
    policy,
    nodeName: 'n',
    recorder: { event: (...[, , reason]: string[]) => state.events.push(reason ?? '') } as never,
    log,
    now: () => state.nowMs,
    filesystem: async () => ({
      device: 1,
      capacityBytes: 1000,
      availableBytes: state.availableBytes,
      inodes: 1,
      inodesFree: 1,
    }),
    removed: (reason) => state.events.push(reason),
    ...options,
  });
  return { collector, state, present };
}

test('the longest unused images are removed until the usage is at the low threshold', async () => {
  const { collector, state, present } = node({ a: 4, b: 3, c: 2, d: 1, e: 0 });
  state.used = ['e'];
  await collector.collect();
  expect([...present]).toEqual(['e']);
  expect(state.events).toEqual(['space', 'space', 'space', 'space']);
  await collector.collect();
  expect([...present]).toEqual(['e']);
});

test('young images and images that the runtime does not remove stay, and an event reports the lack of space', async () => {
  const { collector, state, present } = node({ young: 950, broken: 1, old: 2 });
  state.broken = 'broken';
  await collector.collect();
  expect([...present]).toEqual(['young', 'broken']);
  expect(state.events).toEqual(['space', 'FreeDiskSpaceFailed']);
});

test('images are removed at their maximum age, counted from the start of the kubelet', async () => {
  const { collector, state, present } = node({ a: 0, used: 0 }, { policy: { ...policy, maxAgeMs: 500 } });
  state.availableBytes = 900;
  state.used = ['used'];
  state.nowMs = 1_500;
  await collector.collect();
  expect([...present]).toEqual(['a', 'used']);
  state.nowMs = 1_501;
  await collector.collect();
  expect([...present]).toEqual(['used']);
  expect(state.events).toEqual(['age']);
});
