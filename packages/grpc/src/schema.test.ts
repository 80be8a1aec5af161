import protobuf from 'protobufjs';
import { expect, test } from 'vitest';
import { decode, encode } from './codec.ts';
import { bytes, enumeration, field, int64, message, repeated, string, stringMap } from './schema.ts';
import { differencesToPublished } from './testing/compare-with-published.ts';

const published = `syntax = "proto3"; package test;
  enum Color { RED = 0; BLUE = 1; }
  message Part { bytes data = 1; }
  message Whole {
    string long_name = 1; int64 score = 2; Color color = 3; repeated int64 groups = 4; map<string, string> labels = 5;
    Part part = 6; string unused = 7;
  }
  service Store { rpc Get(Part) returns (Whole); }`;
const part = message('Part', { data: field(1, bytes) });
const fields = {
  longName: field(1, string),
  score: field(2, int64),
  color: field(3, enumeration('Color', ['RED', 'BLUE'])),
  groups: repeated(4, int64),
  labels: stringMap(5),
  part: field(6, part),
};
const whole = message('Whole', fields);

test('a message has the encoding of its .proto file, and unknown fields are skipped', () => {
  const value = {
    longName: 'ä',
    score: -997,
    color: 'BLUE',
    groups: [0, 2 ** 40],
    labels: { a: 'b' },
    part: { data: Buffer.from('x') },
  };
  const reference = protobuf.parse(published).root.lookupType('Whole');
  expect(reference.toObject(reference.decode(encode(whole, value)), { longs: Number, enums: String })).toEqual(value);
  const sent = reference.encode(reference.fromObject({ ...value, unused: 'u' })).finish();
  expect(decode(whole, Buffer.from(sent))).toEqual(value);
});

test('missing fields are decoded as their defaults', () => {
  const defaults = { longName: '', score: 0, color: 'RED', groups: [], labels: {}, part: null };
  expect(decode(whole, encode(whole, { longName: undefined }))).toEqual(defaults);
});

test('the comparison with a .proto file finds wrong numbers, types, rules and names', () => {
  const compare = (changes: object) => {
    const methods = { Get: { request: part, response: message('Whole', { ...fields, ...changes }) } };
    return differencesToPublished({ name: 'test.Store', methods }, published);
  };
  expect(compare({})).toEqual([]);
  const color = field(3, enumeration('Color', ['BLUE']));
  expect(
    compare({ longName: field(9, string), score: field(2, string), color, groups: field(4, int64), x: fields.part }),
  ).toEqual([
    'Whole.longName: the number is 1, not 9',
    'Whole.score: the type is int64, not string',
    'Color.BLUE: the number is 1',
    'Whole.groups: the rule is repeated, not undefined',
    'Whole.x: no such field',
  ]);
});
