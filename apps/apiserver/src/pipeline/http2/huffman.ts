/**
 * The lengths in bits of the Huffman code of HPACK (RFC 7541, appendix B), for the bytes 0 to 255 and the end of a
 * string. The codes follow from the lengths: shorter codes come first, and codes of the same length are in the order of
 * their bytes.
 */
const lengths = [
  13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28, 28, 28,
  28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12, 10,
  13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6, 15, 5, 6, 5, 6,
  5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28, 20, 22, 20, 20, 22, 22, 22, 23,
  22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24, 22, 21, 20, 22, 22,
  23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23, 26, 26,
  20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27,
  27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27,
  27, 27, 27, 26, 30,
];

const end = 256;
/**
 * Number of bits that the decoder processes in one step. Every code is longer, so a step completes at most one symbol.
 */
const stepBits = 4;
const emits = 0x10000;
const fails = 0x20000;
/**
 * Maximum number of padding bits at the end of a string. They fill its last byte with the first bits of the
 * end-of-string code.
 */
const maxPadding = 7;

/**
 * The decoder's state machine. For each state and the next four bits, it has the next state in the lowest byte, and the
 * completed symbol in the byte above it.
 */
const steps = new Int32Array(256 << stepBits);
/** For each state of the decoder: 1 if a string may end in this state, otherwise 0. */
const isEnd = new Uint8Array(256);
buildSteps();

/**
 * The children of an inner node in the tree of codes: the index of an inner node, or ~symbol for a leaf, which is
 * negative.
 */
type Node = [number, number];

function buildSteps(): void {
  const nodes = buildTree();
  for (let state = 0; state < nodes.length; state++) {
    for (let bits = 0; bits < 1 << stepBits; bits++) steps[(state << stepBits) | bits] = follow(nodes, state, bits);
  }
  for (let node = 0, depth = 0; depth <= maxPadding; depth++) {
    isEnd[node] = 1;
    node = nodes[node]![1];
  }
}

function buildTree(): Node[] {
  const nodes: Node[] = [[0, 0]];
  let code = 0;
  let last = 0;
  const byLength = Array.from(lengths.keys()).sort((a, b) => lengths[a]! - lengths[b]! || a - b);
  for (const symbol of byLength) {
    const length = lengths[symbol]!;
    code <<= length - last;
    last = length;
    let node = nodes[0]!;
    for (let at = length - 1; at > 0; at--) {
      const bit = (code >> at) & 1;
      if (node[bit] === 0) node[bit] = nodes.push([0, 0]) - 1;
      node = nodes[node[bit]!]!;
    }
    node[code & 1] = ~symbol;
    code++;
  }
  return nodes;
}

function follow(nodes: readonly Node[], state: number, bits: number): number {
  let node = state;
  let emitted = 0;
  for (let at = stepBits - 1; at >= 0; at--) {
    const next = nodes[node]![(bits >> at) & 1]!;
    if (next >= 0) node = next;
    else if (~next === end) return fails;
    else {
      emitted = emits | (~next << 8);
      node = 0;
    }
  }
  return emitted | node;
}

let scratch = Buffer.allocUnsafe(4_096);

/** Decodes a string. Returns it as latin1, with one character for each byte, or undefined if the code is malformed. */
export function decodeHuffman(bytes: Uint8Array, from: number, to: number): string | undefined {
  // The shortest code has five bits.
  const longest = Math.ceil(((to - from) * 8) / 5);
  if (scratch.length < longest) scratch = Buffer.allocUnsafe(longest);
  let state = 0;
  let length = 0;
  for (let at = from; at < to; at++) {
    const byte = bytes[at]!;
    const first = steps[(state << stepBits) | (byte >> 4)]!;
    if (first & emits) scratch[length++] = first >> 8;
    const second = steps[((first & 0xff) << stepBits) | (byte & 15)]!;
    if (second & emits) scratch[length++] = second >> 8;
    if ((first | second) & fails) return undefined;
    state = second & 0xff;
  }
  return isEnd[state] === 1 ? scratch.toString('latin1', 0, length) : undefined;
}
