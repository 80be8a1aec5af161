import type { Match, RuleOption, Rule, Target } from './model.ts';

/** A header option, a match or the target of a rule. The function rule() combines them. */
export type RulePart =
  | { readonly kind: 'header'; readonly option: RuleOption }
  | { readonly kind: 'match'; readonly match: Match }
  | { readonly kind: 'target'; readonly target: Target };

export type PortProtocol = 'tcp' | 'udp' | 'sctp';

/** Creates a rule from its parts. The matches keep their order. */
export function rule(...parts: readonly RulePart[]): Rule {
  const header: RuleOption[] = [];
  const matches: Match[] = [];
  let target: Target | undefined;
  for (const part of parts) {
    if (part.kind === 'header') header.push(part.option);
    else if (part.kind === 'match') matches.push(part.match);
    else target = part.target;
  }
  return { header, matches, target };
}

/** Negates a header option, or a match that has exactly one option. */
export function not(part: RulePart): RulePart {
  if (part.kind === 'header') return { kind: 'header', option: { ...part.option, negated: true } };
  const only = part.kind === 'match' && part.match.options.length === 1 ? part.match.options[0] : undefined;
  if (part.kind !== 'match' || only === undefined) throw new Error('not() takes a header or a match with one option');
  return { kind: 'match', match: { name: part.match.name, options: [{ ...only, negated: true }] } };
}

export const source = (cidr: string): RulePart => headerPart('-s', cidr);
export const destination = (cidr: string): RulePart => headerPart('-d', cidr);
export const inInterface = (name: string): RulePart => headerPart('-i', name);
export const outInterface = (name: string): RulePart => headerPart('-o', name);
export const protocol = (name: string): RulePart => headerPart('-p', name);

/**
 * Creates the comment of a rule. Text after the first 255 bytes is cut off, because the kernel rejects longer comments.
 */
export const comment = (text: string): RulePart => match('comment', option('--comment', cutComment(text)));
export const destinationPort = (protocolName: PortProtocol, port: number | string): RulePart =>
  match(protocolName, option('--dport', String(port)));
export const conntrackState = (...states: readonly string[]): RulePart =>
  match('conntrack', option('--ctstate', states.join(',')));
export const hasMark = (mark: number): RulePart => match('mark', option('--mark', `${hex(mark)}/${hex(mark)}`));
export const destinationType = (type: 'LOCAL' | 'UNICAST'): RulePart => match('addrtype', option('--dst-type', type));
export const sourceType = (type: 'LOCAL' | 'UNICAST'): RulePart => match('addrtype', option('--src-type', type));
/** Matches packets at random, with a probability from 0 to 1. */
export const withProbability = (probability: number): RulePart =>
  match('statistic', option('--mode', 'random'), option('--probability', probability.toFixed(10)));
/** Matches packets whose source address was added to a list of the match `recent` within the last `seconds`. */
export const inRecentList = (list: string, seconds: number): RulePart =>
  match('recent', option('--rcheck'), option('--seconds', String(seconds)), option('--reap'), option('--name', list));
/** Adds the source address of the packet to a list of the match `recent`. */
export const addToRecentList = (list: string): RulePart => match('recent', option('--set'), option('--name', list));

export const jump = (chain: string): RulePart => target(chain);
export const accept = (): RulePart => target('ACCEPT');
export const drop = (): RulePart => target('DROP');
export const returnFromChain = (): RulePart => target('RETURN');
export const reject = (): RulePart => target('REJECT');
export const setMarkBits = (mark: number): RulePart =>
  target('MARK', option('--set-xmark', `${hex(mark)}/${hex(mark)}`));
export const xorMarkBits = (mark: number): RulePart => target('MARK', option('--set-xmark', `${hex(mark)}/0x0`));
export const masquerade = (): RulePart => target('MASQUERADE', option('--random-fully'));
/** Changes the destination of packets to an address, or to address:port. */
export const dnat = (to: string): RulePart => target('DNAT', option('--to-destination', to));

/** Creates a match of any extension (`-m name options`). */
export function match(name: string, ...options: readonly RuleOption[]): RulePart {
  return { kind: 'match', match: { name, options } };
}

/** Creates any target (`-j name options`). */
export function target(name: string, ...options: readonly RuleOption[]): RulePart {
  return { kind: 'target', target: { name, goto: false, options } };
}

export function option(name: string, ...values: readonly string[]): RuleOption {
  return { name, values, negated: false };
}

function headerPart(name: string, value: string): RulePart {
  return { kind: 'header', option: option(name, value) };
}

function hex(value: number): string {
  return `0x${value.toString(16)}`;
}

const encoder = new TextEncoder();
const commentBytes = new Uint8Array(255);

function cutComment(text: string): string {
  const line = text.replace(/[\0\n\r]/g, ' ');
  // The encoder writes only whole characters.
  return line.slice(0, encoder.encodeInto(line, commentBytes).read);
}
