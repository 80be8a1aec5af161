import { mkdtemp, rm } from 'node:fs/promises';
import { ApiserverProcess } from '../../harness/control-plane/apiserver-process.ts';
import { compareCost, compareTurns, type Table } from '../report.ts';
import { UpstreamProcess } from '../../harness/control-plane/upstream-process.ts';

const laterStarts = 9;

/**
 * Measures the time from exec of the apiserver to the first 200 response of /readyz. At the first start, Node's compile
 * cache is empty. Upstream's apiserver starts together with its etcd.
 */
export async function readiness(): Promise<Table> {
  const cache = await mkdtemp('/var/tmp/wherry-bench-cache-');
  await using apiserver = await ApiserverProcess.prepare();
  const environment = { NODE_COMPILE_CACHE: cache };
  const first = await apiserver.start(environment);
  const beforeUpstream = performance.now();
  await using upstream = await UpstreamProcess.startIfNamed(apiserver);
  const firstOfUpstream = performance.now() - beforeUpstream;
  const later: number[] = [];
  const laterOfUpstream: number[] = [];
  for (let i = 0; i < laterStarts; i++) {
    await apiserver.stop();
    later.push(await apiserver.start(environment));
    if (upstream !== undefined) laterOfUpstream.push(await upstream.restart());
  }
  await rm(cache, { recursive: true });
  return {
    header: ['Time until /readyz succeeds', 'Wherry', 'upstream', 'ratio'],
    rows: [
      ['First start of the apiserver', ...compareCost(first, upstream && firstOfUpstream)],
      ['Restart of an empty apiserver', ...compareTurns('ms', [later, upstream && laterOfUpstream])],
    ],
  };
}
