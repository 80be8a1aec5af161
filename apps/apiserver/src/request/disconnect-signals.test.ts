import { EventEmitter, getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import type { Response } from './context.ts';
import { DisconnectSignals } from './disconnect-signals.ts';

const response = (state = {}) => Object.assign(new EventEmitter(), state) as unknown as Response;

test('a signal is aborted when its own response closes, and all others when the server stops', () => {
  const stopping = new AbortController();
  const signals = new DisconnectSignals(stopping.signal);
  const closing = response();
  const [first, second] = [signals.of(closing), signals.of(response())];
  closing.emit('close');
  expect([first.aborted, second.aborted]).toEqual([true, false]);
  stopping.abort();
  expect(second.reason).toMatchObject({ name: 'AbortError' });
  expect(signals.of(response()).aborted).toBe(true);
});

test('the signal of a client that has already left is aborted', () => {
  expect(new DisconnectSignals(new AbortController().signal).of(response({ destroyed: true })).aborted).toBe(true);
});

test('open requests add no listeners to the signal of the server', () => {
  const stopping = new AbortController();
  const signals = new DisconnectSignals(stopping.signal);
  for (let n = 0; n < 100; n++) signals.of(response());
  expect(getEventListeners(stopping.signal, 'abort')).toHaveLength(1);
});
