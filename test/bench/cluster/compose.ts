import { loadavg } from 'node:os';
import { ComposeHost } from '../../compose/compose-host.ts';
import { quantile, table } from '../report.ts';

const rounds = 3;
const waitMs = 600_000;

/** Measures `docker-compose up` until all containers are healthy, with existing images, and the size of the images. */
export async function compose(): Promise<string> {
  await using host = await ComposeHost.start();
  const samples: number[] = [];
  const [load = 0] = loadavg();
  let memory: [name: string, mebibytes: number][] = [];
  for (let round = 0; round < rounds; round++) {
    const started = performance.now();
    await host.compose('up', '--detach', '--no-build');
    await host.healthy(waitMs);
    samples.push((performance.now() - started) / 1000);
    memory = await memoryOf(host);
    await host.compose('down', '--volumes');
  }
  const size = async (image: string): Promise<number> =>
    Math.round(Number(await host.docker('image', 'inspect', '--format', '{{.Size}}', image)) / 1e6);
  const [base, daemons, node] = await Promise.all(
    ['base:local', 'daemons:compose', 'node:compose'].map((name) => size(`wherry/${name}`)),
  );
  const seconds = (value: number): string => `${value.toFixed(1)} s`;
  const sum = (pattern: RegExp): string =>
    `${Math.round(memory.filter(([name]) => pattern.test(name)).reduce((total, [, each]) => total + each, 0))} MiB`;
  return [
    table(
      ['', ''],
      [
        [`compose up to all healthy, median of ${rounds}`, seconds(quantile(samples, 0.5))],
        ['the slowest of them', seconds(Math.max(...samples))],
        ['image of all daemons', `${daemons} MB, ${base} MB of it the base (Node and its libraries)`],
        ['image of a node, with its Docker engine', `${node} MB`],
        ['memory of the three apiservers', sum(/apiserver/)],
        ['memory of the other control-plane containers and the demo', sum(/scheduler|manager|balancer|demo.demo/)],
        ['memory of the three nodes, with engines and pods', sum(/node/)],
      ],
    ),
    '',
    `Health is looked at every 10 s, so a figure is up to that much too large. Load average of the machine before: ${load.toFixed(1)}.`,
  ].join('\n');
}

async function memoryOf(host: ComposeHost): Promise<[string, number][]> {
  const lines = (await host.docker('stats', '--no-stream', '--format', '{{.Name}} {{.MemUsage}}')).trim().split('\n');
  return lines.map((line) => {
    const [, name = '', amount = '', unit = ''] = /^(\S+) ([\d.]+)(\w+)/.exec(line) ?? [];
    return [name, Number(amount) * (unit === 'GiB' ? 1024 : unit === 'KiB' ? 1 / 1024 : 1)];
  });
}
