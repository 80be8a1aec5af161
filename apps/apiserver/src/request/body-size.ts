import type { Response } from './context.ts';

const sizes = new WeakMap<Response, number>();

/** Writes a part of the body, and counts its bytes. Returns false if the caller should wait for `drain`. */
export function writeBody(response: Response, chunk: Buffer): boolean {
  countBodyBytes(response, chunk.length);
  return response.write(chunk);
}

export function countBodyBytes(response: Response, bytes: number): void {
  sizes.set(response, bodyBytes(response) + bytes);
}

/** Returns the size of the body that was sent, after compression. */
export function bodyBytes(response: Response): number {
  return sizes.get(response) ?? 0;
}
