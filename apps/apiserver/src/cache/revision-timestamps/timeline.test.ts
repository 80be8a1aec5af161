import { expect, test } from 'vitest';
import { decodeWriteMoments, encodeWriteMoments } from './time-record.ts';
import { WriteTimeline, type WriteMoment } from './timeline.ts';

const moment = (timeMs: number, revision: number, supersededBytes = 0): WriteMoment => ({
  timeMs,
  revision,
  supersededBytes,
});

function timelineOf(...moments: WriteMoment[]): WriteTimeline {
  const timeline = new WriteTimeline();
  for (const each of moments) timeline.add(each);
  return timeline;
}

test('a time maps to the last write at or before it', () => {
  const timeline = timelineOf(moment(1_000, 5), moment(2_000, 7), moment(3_000, 9));
  expect([999, 1_000, 2_999, 3_000, 9_999].map((timeMs) => timeline.at(timeMs)?.revision)).toEqual([
    undefined,
    5,
    7,
    9,
    9,
  ]);
});

test('after the clock was set back, times map to the writes since then', () => {
  const timeline = timelineOf(moment(1_000, 5), moment(8_000, 7, 10), moment(9_000, 8, 20), moment(2_000, 9, 1));
  expect([1_500, 2_000, 8_500].map((timeMs) => timeline.at(timeMs)?.revision)).toEqual([5, 9, 9]);
  // The superseded bytes of the dropped moments are still counted.
  expect(timeline.last).toEqual(moment(2_000, 9, 31));
});

test('beforeLast() returns the oldest moment after which at most the given bytes were superseded', () => {
  const timeline = timelineOf(moment(1, 1, 500), moment(2, 2, 100), moment(3, 3, 100), moment(4, 4, 100));
  expect([0, 99, 100, 200, 299, 300, 1_000].map((bytes) => timeline.beforeLast(bytes)?.revision)).toEqual([
    4,
    4,
    3,
    2,
    2,
    1,
    undefined,
  ]);
});

test('moments before a revision are dropped, and the oldest ones if there are too many', () => {
  const timeline = timelineOf(moment(1, 1), moment(2, 4), moment(3, 6));
  timeline.dropBefore(4);
  expect(timeline.revisions()).toEqual([4, 6]);
  timeline.keepLast(2);
  expect(timeline.revisions()).toEqual([4, 6]);
  timeline.keepLast(1);
  expect(timeline.revisions()).toEqual([6]);
});

test('moments are encoded and decoded, and an unknown format is rejected', () => {
  const moments = [moment(1_798_000_000_000, 12, 4), moment(1_798_000_000_100, 15), moment(1_797_999_000_000, 16, 9)];
  expect(decodeWriteMoments(encodeWriteMoments(moments))).toEqual(moments);
  for (const text of ['{}', '[1]', '[[1,2]]', '[["1",2,3]]'])
    expect(() => decodeWriteMoments(Buffer.from(text))).toThrow('the record of write times has an unknown format');
});
