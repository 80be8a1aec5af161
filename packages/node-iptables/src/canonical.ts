import { formatCidr, networkOf, parseCidr, parseIp } from '@wherry/basics';
import { ascending } from '@wherry/basics/compare';
import type { Match, RuleOption, Rule, Target } from './model.ts';
import { renderRule } from './render.ts';

const keys = new WeakMap<Rule, string>();

/**
 * Returns a key that equivalent rules have in common, for example a rule as the caller wrote it and the same rule in
 * the output of iptables-save. The order of the matches does not affect the key.
 */
export function ruleKey(rule: Rule): string {
  let key = keys.get(rule);
  if (key === undefined) {
    key = renderRule(canonicalRule(rule));
    keys.set(rule, key);
  }
  return key;
}

const matchesEverything = new Set(['0.0.0.0/0', '::/0', 'all']);
/** The values that iptables-save and ip6tables-save print for options that a rule does not have. */
const defaultMasks = new Set(['255.255.255.255', 'ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff']);
const defaultRejections = new Set(['icmp-port-unreachable', 'icmp6-port-unreachable']);

const headerOrder = ['-s', '-d', '-i', '-o', '-p', '-f'];

export function canonicalRule(rule: Rule): Rule {
  const header = rule.header
    .map(canonicalHeader)
    .filter((option) => !matchesEverything.has(option.values[0] ?? ''))
    .toSorted((a, b) => headerOrder.indexOf(a.name) - headerOrder.indexOf(b.name));
  const matches = rule.matches
    .map(canonicalMatch)
    // `-m tcp` without options is redundant beside `-p tcp`.
    .filter((match) => match.options.length > 0)
    .toSorted((a, b) => ascending(a.name, b.name));
  return { header, matches, target: rule.target === undefined ? undefined : canonicalTarget(rule.target) };
}

const protocolNames: ReadonlyMap<string, string> = new Map([
  ['0', 'all'],
  ['1', 'icmp'],
  ['6', 'tcp'],
  ['17', 'udp'],
  ['58', 'ipv6-icmp'],
  ['icmpv6', 'ipv6-icmp'],
  ['132', 'sctp'],
]);

function canonicalHeader(option: RuleOption): RuleOption {
  const value = option.values[0] ?? '';
  if (option.name === '-s' || option.name === '-d') return { ...option, values: [canonicalCidr(value)] };
  if (option.name !== '-p') return option;
  const name = value.toLowerCase();
  return { ...option, values: [protocolNames.get(name) ?? name] };
}

/**
 * Normalizes addresses and ranges: 10.1.2.3/16 -> 10.1.0.0/16, 10.1.2.3 -> 10.1.2.3/32, FD00:0::1 -> fd00::1/128.
 * Other values stay unchanged.
 */
function canonicalCidr(text: string): string {
  const isIPv6 = text.includes(':');
  if (!isIPv6 && text.endsWith('/32')) return text;
  const [address = '', suffix = isIPv6 ? '128' : '32'] = text.split('/');
  const cidr = parseCidr(`${address}/${prefixOfMask(suffix) ?? suffix}`);
  return cidr === undefined ? text : formatCidr(networkOf(cidr));
}

/** Returns the prefix length for a mask such as 255.255.0.0, or undefined if the text is no such mask. */
function prefixOfMask(text: string): number | undefined {
  const bits = parseIp(text)?.value.toString(2).padStart(32, '0');
  return bits === undefined ? undefined : /^(1*)0*$/.exec(bits)?.[1]?.length;
}

function canonicalMatch(match: Match): Match {
  const options = match.options
    .filter(({ name, values }) => name !== '--mask' || !defaultMasks.has(values[0] ?? ''))
    .map((option) => canonicalOption(match.name, option));
  if (match.name === 'recent') {
    addDefault(options, '--name', 'DEFAULT');
    if (!options.some((option) => option.name === '--rdest')) addDefault(options, '--rsource');
  }
  return { name: match.name, options: options.toSorted((a, b) => ascending(a.name, b.name)) };
}

function canonicalOption(match: string, option: RuleOption): RuleOption {
  const value = option.values[0] ?? '';
  // The kernel stores probabilities with 31 bits.
  if (option.name === '--probability') return { ...option, values: [String(Math.round(Number(value) * 2 ** 31))] };
  if (option.name === '--mark') return { ...option, values: [maskedValue(value)] };
  if (match === 'conntrack' && value.includes(','))
    return { ...option, values: [value.split(',').toSorted(ascending).join(',')] };
  return option;
}

function canonicalTarget(target: Target): Target {
  let options = target.options.filter(
    ({ name, values }) => name !== '--reject-with' || !defaultRejections.has(values[0] ?? ''),
  );
  if (target.name === 'MARK') options = options.map(canonicalSetMark);
  return { ...target, options: options.toSorted((a, b) => ascending(a.name, b.name)) };
}

/**
 * Converts an option that sets the packet mark to `--set-xmark value/mask`, the form that iptables-save prints. It
 * clears the bits of the mask and XORs the value.
 */
function canonicalSetMark(option: RuleOption): RuleOption {
  const [value = 0, mask = 0xffffffff] = (option.values[0] ?? '').split('/').map(Number);
  const xmark = ({
    '--set-mark': [value, (value | mask) >>> 0],
    '--set-xmark': [value, mask],
    '--or-mark': [value, value],
    '--and-mark': [0, ~value >>> 0],
    '--xor-mark': [value, 0],
  }[option.name] ?? [value, mask]) as [number, number];
  return { name: '--set-xmark', values: [`${hex(xmark[0])}/${hex(xmark[1])}`], negated: false };
}

function maskedValue(text: string): string {
  const [value = 0, mask = 0xffffffff] = text.split('/').map(Number);
  return mask === 0xffffffff ? hex(value) : `${hex(value)}/${hex(mask)}`;
}

function hex(value: number): string {
  return `0x${value.toString(16)}`;
}

function addDefault(options: RuleOption[], name: string, ...values: readonly string[]): void {
  if (!options.some((option) => option.name === name)) options.push({ name, values, negated: false });
}
