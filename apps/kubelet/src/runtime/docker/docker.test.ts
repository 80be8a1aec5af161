import { expect, test } from 'vitest';
import { isImageName, pullPolicyOf, withDefaultTag } from '../image-name.ts';
import { createPauseProgram } from '../pause-elf.ts';
import { splitLogFrames, LogFrameSplitter } from './streams/log-frames.ts';
import { readTarEntry, createTar } from '../tar.ts';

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

test('a tar archive has the checksum of its header', () => {
  const archive = createTar('pause', 0o755, Buffer.from('x'));
  const header = Buffer.from(archive.subarray(0, 512));
  const sum = Number.parseInt(header.toString('latin1', 148, 154), 8);
  header.fill(' ', 148, 156);
  expect(header.reduce((total, byte) => total + byte, 0)).toBe(sum);
  expect(archive.length % 512).toBe(0);
  expect(readTarEntry(archive)).toEqual({ link: undefined, data: Buffer.from('x') });
});

test('files after extended attributes and the targets of links are read from an archive', () => {
  const attributes = createTar('pax', 0, Buffer.from('30 mtime=1.5\n'));
  attributes.write('x', 156);
  const link = createTar('passwd', 0, Buffer.alloc(0));
  link.write('2', 156);
  link.write('../usr/passwd', 157);
  const withoutEnd = attributes.subarray(0, 1024);
  expect(readTarEntry(Buffer.concat([withoutEnd, createTar('a', 0o644, Buffer.from('text'))]))?.data.toString()).toBe(
    'text',
  );
  expect(readTarEntry(link)?.link).toBe('../usr/passwd');
  expect(readTarEntry(Buffer.alloc(1024))).toBeUndefined();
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
