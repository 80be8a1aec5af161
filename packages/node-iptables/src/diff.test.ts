import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { diff } from './diff.ts';
import type { Chain, ObservedRules, RuleSet, TableName } from './model.ts';
import { parseRule, parseSave } from './parse.ts';
import { renderRule } from './render.ts';
import * as r from './rule.ts';

const ownership = { names: ['KUBE-SERVICES', 'KUBE-MARK-MASQ'], prefixes: ['KUBE-SVC-'] };
const entry = {
  chain: 'PREROUTING',
  rule: r.rule(r.comment('portals'), r.jump('KUBE-SERVICES')),
  place: 'first',
} as const;

function chain(name: string, ...rules: string[]): Chain {
  return { name, rules: rules.map(parseRule) };
}

const desired: RuleSet = {
  nat: {
    chains: [chain('KUBE-SERVICES', '-d 10.96.0.1 -j KUBE-SVC-A'), chain('KUBE-SVC-A', '-j RETURN')],
    jumps: [entry],
  },
};

const foreign = `*nat
:PREROUTING ACCEPT [0:0]
:DOCKER - [0:0]
-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER
-A DOCKER -i docker0 -j RETURN
COMMIT
`;

describe('diff', () => {
  test('writes everything into empty tables', () => {
    expect(diff(desired, new Map(), ownership)).toMatchObject({
      preparations: [],
      input: `*nat
:KUBE-SERVICES - [0:0]
:KUBE-SVC-A - [0:0]
-A KUBE-SERVICES -d 10.96.0.1 -j KUBE-SVC-A
-A KUBE-SVC-A -j RETURN
-I PREROUTING 1 -m comment --comment portals -j KUBE-SERVICES
COMMIT
`,
      tables: ['nat'],
      chainsWritten: 2,
      chainsDeleted: 0,
      jumpsAdded: 1,
      jumpsDeleted: 0,
    });
  });

  test('writes many new chains in several steps that take effect together', () => {
    const chains = [
      chain('KUBE-SERVICES', '-d 10.96.0.1 -j KUBE-SVC-A'),
      chain('KUBE-SVC-A', '-j KUBE-SVC-B'),
      chain('KUBE-SVC-B', '-j KUBE-SVC-A'),
    ];
    const observed = parseSave('*nat\n:KUBE-SERVICES - [0:0]\nCOMMIT\n');
    const set: RuleSet = { nat: { chains, jumps: [entry] } };
    const difference = diff(set, observed, ownership, { newChainsPerStep: 1 });
    expect(difference.preparations).toEqual([
      '*nat\n:KUBE-SVC-A - [0:0]\n:KUBE-SVC-B - [0:0]\n-A KUBE-SVC-A -j KUBE-SVC-B\nCOMMIT\n',
      // KUBE-SVC-A already exists. Declaring the chain again would empty it.
      '*nat\n:KUBE-SVC-B - [0:0]\n-A KUBE-SVC-B -j KUBE-SVC-A\nCOMMIT\n',
    ]);
    expect(difference.input).toBe(
      '*nat\n:KUBE-SERVICES - [0:0]\n-A KUBE-SERVICES -d 10.96.0.1 -j KUBE-SVC-A\n-I PREROUTING 1 -m comment --comment portals -j KUBE-SERVICES\nCOMMIT\n',
    );
    expect(diff(set, observed, ownership, { newChainsPerStep: 2 }).preparations).toEqual([]);
  });

  test('writes only the chain that changed', () => {
    const now = diff(desired, parseSave(foreign), ownership).after;
    const changed: RuleSet = {
      nat: { chains: [desired.nat?.chains[0] as Chain, chain('KUBE-SVC-A', '-j ACCEPT')], jumps: [entry] },
    };
    expect(diff(changed, now, ownership).input).toBe('*nat\n:KUBE-SVC-A - [0:0]\n-A KUBE-SVC-A -j ACCEPT\nCOMMIT\n');
  });

  test('changes nothing if iptables-save prints equivalent rules', () => {
    const observed = parseSave(`*nat
:PREROUTING ACCEPT [0:0]
:KUBE-SERVICES - [0:0]
:KUBE-SVC-A - [0:0]
-A PREROUTING -j LOG
-A PREROUTING -m comment --comment portals -j KUBE-SERVICES
-A KUBE-SERVICES -d 10.96.0.1/32 -j KUBE-SVC-A
-A KUBE-SVC-A -j RETURN
COMMIT
`);
    expect(diff(desired, observed, ownership).input).toBe('');
  });

  test('removes the jumps to undesired chains, empties and deletes them', () => {
    const now = diff(desired, new Map(), ownership).after;
    const fewer: RuleSet = { nat: { chains: [chain('KUBE-SERVICES')], jumps: [entry] } };
    expect(diff(fewer, now, ownership).input).toBe(
      '*nat\n:KUBE-SERVICES - [0:0]\n:KUBE-SVC-A - [0:0]\n-X KUBE-SVC-A\nCOMMIT\n',
    );
  });

  test('removes all owned rules and no others if nothing is desired', () => {
    const now = diff(desired, parseSave(foreign), ownership).after;
    const difference = diff({}, now, ownership);
    expect(difference.input).toBe(`*nat
:KUBE-SERVICES - [0:0]
:KUBE-SVC-A - [0:0]
-D PREROUTING -m comment --comment portals -j KUBE-SERVICES
-X KUBE-SERVICES
-X KUBE-SVC-A
COMMIT
`);
    expect(text(diff({}, now, ownership).after)).toEqual(text(parseSave(foreign)));
  });

  test('only empties an undesired chain while a foreign chain jumps to it', () => {
    const observed = parseSave(`*nat
:CNI-X - [0:0]
:KUBE-MARK-MASQ - [0:0]
-A CNI-X -j KUBE-MARK-MASQ
-A KUBE-MARK-MASQ -j MARK --set-xmark 0x4000/0x4000
COMMIT
`);
    expect(diff({}, observed, ownership).input).toBe('*nat\n:KUBE-MARK-MASQ - [0:0]\nCOMMIT\n');
    expect(diff({}, diff({}, observed, ownership).after, ownership).input).toBe('');
  });

  test('replaces outdated jumps and removes duplicates, but keeps foreign jumps to other owned chains', () => {
    const observed = parseSave(`*nat
:PREROUTING ACCEPT [0:0]
:KUBE-SERVICES - [0:0]
:KUBE-MARK-MASQ - [0:0]
-A PREROUTING -j KUBE-SERVICES
-A PREROUTING -m comment --comment portals -j KUBE-SERVICES
-A PREROUTING -s 1.2.3.4/32 -j KUBE-MARK-MASQ
-A PREROUTING -m comment --comment portals -j KUBE-SERVICES
COMMIT
`);
    const expected: RuleSet = { nat: { chains: [chain('KUBE-SERVICES'), chain('KUBE-MARK-MASQ')], jumps: [entry] } };
    expect(diff(expected, observed, ownership).input).toBe(`*nat
-D PREROUTING -j KUBE-SERVICES
-D PREROUTING -m comment --comment portals -j KUBE-SERVICES
COMMIT
`);
  });

  test('keeps the order of several jumps at the top', () => {
    const second = { ...entry, rule: r.rule(r.comment('second'), r.jump('KUBE-SERVICES')) };
    const expected: RuleSet = { nat: { chains: [chain('KUBE-SERVICES')], jumps: [entry, second] } };
    const after = diff(expected, new Map(), ownership).after;
    expect(after.get('nat')?.get('PREROUTING')?.rules).toEqual([entry.rule, second.rule]);
    expect(diff(expected, new Map(), ownership).input).toMatch(/second[^\n]*\n[^\n]*portals/);
  });

  test('places the last entry before a rule that refuses everything, and moves one that stands behind it', () => {
    const jump = { ...entry, chain: 'FORWARD', place: 'last' } as const;
    const wanted: RuleSet = { filter: { chains: [chain('KUBE-SERVICES')], jumps: [jump] } };
    const other = '-A FORWARD -s 10.0.0.1 -j DROP';
    const refusals = [
      ['-A FORWARD -j REJECT --reject-with icmp-host-prohibited'],
      ['-A FORWARD -j FIREWALL', ':FIREWALL - [0:0]', '-A FIREWALL -i lo -j ACCEPT', '-A FIREWALL -j DROP'],
    ];
    for (const [refusal = '', ...others] of refusals) {
      for (const standing of [[], [`-A FORWARD ${renderRule(entry.rule)}`]]) {
        const lines = [
          '*filter',
          ':FORWARD ACCEPT [0:0]',
          ':KUBE-SERVICES - [0:0]',
          ...others,
          other,
          refusal,
          ...standing,
          'COMMIT',
          '',
        ];
        const difference = diff(wanted, parseSave(lines.join('\n')), ownership);
        expect(difference.input).toContain(`-I FORWARD 2 ${renderRule(entry.rule)}\n`);
        expect(
          difference.after
            .get('filter')
            ?.get('FORWARD')
            ?.rules.map((rule) => `-A FORWARD ${renderRule(rule)}`),
        ).toEqual([other, `-A FORWARD ${renderRule(entry.rule)}`, refusal]);
        expect(diff(wanted, difference.after, ownership).input).toBe('');
      }
    }
  });

  test('rejects a desired chain that is not owned', () => {
    expect(() => diff({ nat: { chains: [chain('DOCKER')], jumps: [] } }, new Map(), ownership)).toThrow(/not owned/);
    const away = { chain: 'INPUT', rule: parseRule('-j ACCEPT'), place: 'last' } as const;
    expect(() => diff({ filter: { chains: [], jumps: [away] } }, new Map(), ownership)).toThrow(/no owned chain/);
  });

  test('changes any state into any other in one step, and keeps foreign chains', () => {
    const rules = fc.array(fc.constantFrom('-j RETURN', '-j ACCEPT', '-j KUBE-SVC-1', '-s 10.0.0.1 -j DROP'), {
      maxLength: 3,
    });
    const chains = fc
      .uniqueArray(fc.tuple(fc.constantFrom('KUBE-SERVICES', 'KUBE-SVC-1', 'KUBE-SVC-2', 'KUBE-SVC-3'), rules), {
        selector: ([name]) => name,
      })
      .map((list) => list.map(([name, texts]) => chain(name, ...texts)));
    const sets = fc.tuple(chains, fc.boolean()).map(
      ([list, jump]): RuleSet => ({
        nat: { chains: list, jumps: jump && list.some((c) => c.name === 'KUBE-SERVICES') ? [entry] : [] },
      }),
    );
    fc.assert(
      fc.property(sets, sets, (first, second) => {
        const start = diff(first, parseSave(foreign), ownership).after;
        const end = diff(second, start, ownership).after;
        expect(diff(second, end, ownership).input).toBe('');
        expect(text(diff({}, end, ownership).after)).toEqual(text(parseSave(foreign)));
      }),
    );
  });

  test('has the same result with and without the previous desired rules', () => {
    const chainOf = (index: number) => chain(`KUBE-SVC-${index}`, '-j RETURN');
    const many = Array.from({ length: 300 }, (_, index) => chainOf(index));
    const edits = fc.array(fc.tuple(fc.constantFrom('drop', 'replace', 'add'), fc.nat({ max: 299 })), { maxLength: 8 });
    fc.assert(
      fc.property(edits, (list) => {
        const chains = [...many];
        for (const [index, [edit, at]] of list.entries()) {
          if (edit === 'drop') chains.splice(at % chains.length, 1);
          if (edit === 'replace') chains[at % chains.length] = chain(chains[at % chains.length]!.name, '-j ACCEPT');
          if (edit === 'add') chains.splice(at % chains.length, 0, chainOf(1_000 + index));
        }
        const first: RuleSet = { nat: { chains: [chain('KUBE-SERVICES', '-j KUBE-SVC-1'), ...many], jumps: [entry] } };
        const second: RuleSet = { nat: { chains: [chain('KUBE-SERVICES', '-j RETURN'), ...chains], jumps: [entry] } };
        const start = diff(first, parseSave(foreign), ownership).after;
        const narrow = diff(second, start, ownership, { last: first });
        const whole = diff(second, start, ownership);
        expect(narrow.input).toBe(whole.input);
        expect(new Map(text(narrow.after))).toEqual(new Map(text(whole.after)));
      }),
    );
  });
});

function text(observed: ObservedRules): [TableName, [string, string[]][]][] {
  return [...observed].map(([table, chains]) => [
    table,
    [...chains.values()].map((one): [string, string[]] => [one.name, one.rules.map(renderRule)]),
  ]);
}
