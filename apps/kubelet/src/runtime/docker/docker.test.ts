import { expect, test } from 'vitest';
import { isImageName, pullPolicyOf, withDefaultTag } from '../image-name.ts';
import { createPauseProgram } from '../pause-elf.ts';
import { splitLogFrames, LogFrameSplitter } from './streams/log-frames.ts';

function frame(stream: number, text: string): Buffer {
  const header = Buffer.alloc(8);
  header[0] = stream;
  header.writeUInt32BE(text.length, 4);
  return Buffer.concat([header, Buffer.from(text)]);
}

test('a log stream is split into frames, whatever the size of its chunks', () => {
  const bytes = Buffer.concat([frame(1, 'out'), frame(2, 'err'), frame(1, 'more')]);
  const whole = splitLogFrames(bytes).map(({ stream, data }) => [stream, data.toString()]);
  expect(whole).toEqual([
    ['stdout', 'out'],
    ['stderr', 'err'],
    ['stdout', 'more'],
  ]);
  const splitter = new LogFrameSplitter();
  const pieces = [...bytes].flatMap((byte) => splitter.push(Buffer.from([byte])));
  expect(pieces.map(({ stream, data }) => [stream, data.toString()])).toEqual(whole);
});

test.each(['x64', 'arm64'] as const)('the pause program for %s is a small ELF file', (arch) => {
  const program = createPauseProgram(arch);
  expect(program.subarray(0, 4).toString('latin1')).toBe('\x7fELF');
  expect(program.length).toBeLessThan(400);
  expect(program.readBigUInt64LE(96)).toBe(BigInt(program.length));
});

test.each([
  ['web', true],
  ['web:1.2', true],
  ['registry.example.com:5000/a/b_c:v1', true],
  ['a@sha256:' + 'a'.repeat(64), true],
  ['UPPER', false],
  ['web:', false],
  ['-x', false],
  ['a b', false],
  ['', false],
])('%j is an image name: %s', (name, expected) => {
  expect(isImageName(name)).toBe(expected);
});

test('the default pull policy depends on the tag', () => {
  expect(pullPolicyOf(undefined, 'web')).toBe('Always');
  expect(pullPolicyOf(undefined, 'web:latest')).toBe('Always');
  expect(pullPolicyOf(undefined, 'host:5000/web:1')).toBe('IfNotPresent');
  expect(pullPolicyOf('Never', 'web')).toBe('Never');
  expect(withDefaultTag('host:5000/web')).toBe('host:5000/web:latest');
});
