import { mkdtemp, rm } from 'node:fs/promises';
import { ApiserverProcess } from '../processes/apiserver-process.ts';
import { milliseconds, quantile, table } from '../report.ts';
import { UpstreamProcess } from '../processes/upstream-process.ts';

const laterStarts = 9;

/**
 * Measures the time from exec of the apiserver to the first 200 response of /readyz. At the first start, Node's compile
 * cache is empty. Upstream's apiserver starts together with its etcd.
 */
export async function readiness(): Promise<string> {
  const cache = await mkdtemp('/var/tmp/wherry-bench-cache-');
  await using apiserver = await ApiserverProcess.prepare();
  const environment = { NODE_COMPILE_CACHE: cache };
  const first = await apiserver.start(environment);
  const beforeUpstream = performance.now();
  await using upstream = await UpstreamProcess.startIfNamed(apiserver);
  const firstOfUpstream = performance.now() - beforeUpstream;
  const [later, laterOfUpstream]: [number[], number[]] = [[], []];
  for (let i = 0; i < laterStarts; i++) {
    await apiserver.stop();
    later.push(await apiserver.start(environment));
    if (upstream !== undefined) laterOfUpstream.push(await upstream.restart());
  }
  await rm(cache, { recursive: true });
  const row = (name: string, theirs: number, ours: number, aim = ''): string[] => [
    name,
    upstream === undefined ? '' : milliseconds(theirs),
    milliseconds(ours),
    upstream === undefined ? '' : `${(theirs / ours).toFixed(1)}x`,
    aim,
  ];
  return table(
    ['exec to /readyz', 'upstream with etcd', 'Wherry', 'ratio', 'aim'],
    [
      row('first start (empty compile cache)', firstOfUpstream, first),
      row(`later starts, median of ${laterStarts}`, quantile(laterOfUpstream, 0.5), quantile(later, 0.5), '300 ms'),
    ],
  );
}
