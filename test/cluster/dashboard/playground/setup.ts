import { servePlayground } from '../../../harness/serve-playground.ts';

export async function setup(): Promise<() => void> {
  const server = await servePlayground();
  process.env['WHERRY_PLAYGROUND'] = server.url;
  return () => server[Symbol.dispose]();
}
