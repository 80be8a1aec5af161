import type { EndpointSlice } from '@wherry/api';
import { describe, expect, test } from 'vitest';
import { ProgrammingLatency, secondsSince } from './programming-latency.ts';

const changedAt = (time: string): EndpointSlice =>
  ({
    metadata: { annotations: { 'endpoints.kubernetes.io/last-change-trigger-time': time } },
  }) as unknown as EndpointSlice;
const startMs = Date.parse('2026-01-01T00:00:00Z');

describe('ProgrammingLatency', () => {
  test('measures the time from a change until its rules are written, once', () => {
    const latency = new ProgrammingLatency(startMs);
    latency.record(changedAt('2026-01-01T00:00:01.500Z'));
    expect(secondsSince(latency.take(), startMs + 2_000)).toEqual([0.5]);
    expect(latency.take()).toEqual([]);
  });

  test('ignores changes before the start and slices without a time', () => {
    const latency = new ProgrammingLatency(startMs);
    for (const time of ['2025-12-31T23:59:59Z', 'yesterday']) latency.record(changedAt(time));
    latency.record(undefined);
    latency.record({ metadata: {} } as unknown as EndpointSlice);
    expect(latency.take()).toEqual([]);
  });

  test('keeps the times of changes that were not written, up to the limit', () => {
    const latency = new ProgrammingLatency(startMs, 2);
    latency.record(changedAt('2026-01-01T00:00:01Z'));
    const taken = latency.take();
    for (const second of ['2', '3', '4']) latency.record(changedAt(`2026-01-01T00:00:0${second}Z`));
    latency.giveBack(taken);
    expect(secondsSince(latency.take(), startMs + 10_000)).toEqual([9, 8]);
  });
});
