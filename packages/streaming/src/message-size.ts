/**
 * Upstream copies streams through a buffer of this size, so its messages are never larger. Clients rely on that: Python's
 * httpx-ws, which kr8s uses, closes the connection after a message of more than 64 KiB.
 */
const maxMessageBytes = 32 * 1024;

/** Splits a chunk of a stream into the data of WebSocket messages. Returns at least one piece. */
export function splitIntoMessages(chunk: Buffer): Buffer[] {
  const pieces = [chunk.subarray(0, maxMessageBytes)];
  for (let at = maxMessageBytes; at < chunk.length; at += maxMessageBytes)
    pieces.push(chunk.subarray(at, at + maxMessageBytes));
  return pieces;
}
