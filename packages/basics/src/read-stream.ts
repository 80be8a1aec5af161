/**
 * Reads a stream to its end.
 * @throws {Error} with the message `tooLarge`, as soon as more than `maxBytes` have arrived
 */
export async function readStream(stream: AsyncIterable<Buffer>, maxBytes: number, tooLarge: string): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of stream) {
    bytes += chunk.length;
    if (bytes > maxBytes) throw new Error(tooLarge);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
