import { EventEmitter } from 'node:events';
import { expect, test, vi } from 'vitest';
import type { Response } from '../request/context.ts';
import { TraceReader } from './reader.ts';

/** A client that reads nothing until `drain` is called. */
class StalledResponse extends EventEmitter {
  writableLength = 0;
  readonly received: string[] = [];

  write(text: string): boolean {
    this.received.push(text);
    this.writableLength += text.length;
    return false;
  }

  drain(): void {
    this.writableLength = 0;
    this.emit('drain');
  }
}

test('at most a megabyte is buffered for a slow reader, which then receives the number of lost messages', () => {
  vi.useFakeTimers();
  try {
    const response = new StalledResponse();
    const reader = new TraceReader(response as unknown as Response, () => true);
    const line = `${'x'.repeat(1_023)}\n`;
    for (let count = 0; count < 1_500; count++) {
      reader.send(line);
      vi.advanceTimersByTime(1);
    }
    vi.runAllTimers();
    expect(response.writableLength).toBe(1024 * 1024);
    response.drain();
    vi.runAllTimers();
    expect(response.received.at(-1)).toBe('{"type":"LOST","count":476}\n');
    reader.send(line);
    vi.runAllTimers();
    expect(response.received.at(-1)).toBe(line);
  } finally {
    vi.useRealTimers();
  }
});
