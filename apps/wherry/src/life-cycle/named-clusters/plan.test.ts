import { mustParseCidr } from '@wherry/basics';
import { expect, test } from 'vitest';
import { chooseNumber, memoryProblems, nameProblems, planNextNode, planNodes } from './plan.ts';

const used = (...ranges: string[]) => ranges.map((text) => ({ range: mustParseCidr(text), owner: 'a VPN' }));
const gib = 1 << 30;

test('a name is a short DNS label', () => {
  for (const name of ['a', '1', 'dev-1', 'a'.repeat(40)]) expect(nameProblems(name)).toEqual([]);
  for (const name of ['', 'Dev', 'a.b', '-a', 'a-', 'a/b', 'a\n', 'a'.repeat(41)])
    expect(nameProblems(name)).toHaveLength(1);
});

test('the first nodes are the control planes', () => {
  expect(planNodes(undefined, undefined).map(({ role }) => role)).toEqual(['control-plane']);
  expect(planNodes(3, undefined)).toHaveLength(3);
  expect(planNodes(1, 2).map(({ role }) => role)).toEqual(['control-plane', 'worker']);
  expect(() => planNodes(0, 2)).toThrow('--control-planes must be a number from 1 to 7');
  expect(() => planNodes(1, 201)).toThrow('--nodes must be a number from 1 to 200');
});

test('a new node gets the lowest free number, within the limits', () => {
  expect(planNextNode(planNodes(1, 3).toSpliced(1, 1), 'worker').number).toBe(2);
  expect(() => planNextNode(planNodes(1, 200), 'worker')).toThrow('at most 200 nodes');
  expect(() => planNextNode(planNodes(7, 7), 'control-plane')).toThrow('at most 7 control planes');
});

test('nodes that do not fit into the memory are counted', () => {
  expect(memoryProblems(planNodes(1, 3), 2 * gib)).toEqual([]);
  expect(memoryProblems(planNodes(1, 3), gib)[0]).toMatch(
    /^3 nodes need about 1.3 GiB .* only 1.0 GiB available, which is enough for 2;/,
  );
  expect(memoryProblems(planNodes(1, 1), gib / 2)[0]).toMatch(
    /^the node needs about 0.7 GiB .* only 0.5 GiB available;/,
  );
});

test('a number is skipped if any of its ranges is in use', () => {
  expect(chooseNumber({}, [])).toBe(1);
  expect(chooseNumber({}, used('10.200.1.7/32', '10.202.3.0/24', '10.103.0.0/16'))).toBe(4);
  expect(() => chooseNumber({}, used('10.192.0.0/10'))).toThrow('no addresses are free for another cluster');
});

test('a given range replaces that of the number, and is avoided by the others', () => {
  expect(chooseNumber({ podSubnet: '10.50.0.0/16' }, used('10.201.0.0/16'))).toBe(1);
  expect(chooseNumber({ podSubnet: '10.101.0.0/16' }, [])).toBe(2);
  expect(() => chooseNumber({ serviceSubnet: '10.9.0.0/16,fd00:9::/112' }, used('fd00:9::/64'))).toThrow(
    '--service-cidr fd00:9::/112 overlaps with fd00:9::/64 of a VPN',
  );
});
