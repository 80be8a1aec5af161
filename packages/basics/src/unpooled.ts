/**
 * Returns a copy of bytes or of a text for a cache. Most small Buffers are slices of a shared block of 64 KiB, and keep
 * that whole block in memory.
 */
export function unpooled(content: Uint8Array | string): Buffer {
  const bytes = typeof content === 'string' ? Buffer.from(content) : content;
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}
