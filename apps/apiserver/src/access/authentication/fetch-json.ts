import { download } from '@wherry/basics';

const limits = { timeoutMs: 10_000, maxBytes: 1 << 20 };

/** @param ca CA bundle for verifying the server (PEM). If absent, the root CAs of the host are used. */
export async function fetchJson(url: string, ca: string | undefined): Promise<unknown> {
  try {
    return JSON.parse(String(await download(url, { ...limits, ca, env: process.env })));
  } catch (cause) {
    throw new Error(`${url}: ${(cause as Error).message}`, { cause });
  }
}
