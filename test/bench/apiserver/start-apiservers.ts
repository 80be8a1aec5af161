import { ApiserverProcess, type Identity } from '../../harness/control-plane/apiserver-process.ts';
import { UpstreamProcess } from '../../harness/control-plane/upstream-process.ts';
import type { Contender } from '../contenders.ts';

/** Starts an apiserver without other daemons for each contender. */
export async function startApiservers(
  contenders: readonly Contender[],
  flags: string[],
  parts: AsyncDisposableStack,
): Promise<Identity[]> {
  const identities: Identity[] = [];
  for (const { isUpstream, installation } of contenders) {
    const files = parts.use(await ApiserverProcess.prepare());
    if (isUpstream) {
      const upstream = parts.use(await UpstreamProcess.startIfNamed(files, flags));
      identities.push(upstream!.identity);
    } else {
      await files.start({}, flags, installation);
      identities.push(files.identity);
    }
  }
  return identities;
}
