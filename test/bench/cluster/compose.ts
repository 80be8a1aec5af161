import { ComposeHost } from '../../harness/hosts/compose-host.ts';
import { medianAndRange, type Table } from '../report.ts';

const rounds = 3;
const waitMs = 600_000;

/** Measures `docker-compose up` until all containers are healthy, with existing images, and their memory. */
export async function compose(): Promise<Table> {
  await using host = await ComposeHost.start();
  const samples: number[] = [];
  let memory: [name: string, mebibytes: number][] = [];
  for (let round = 0; round < rounds; round++) {
    const started = performance.now();
    await host.compose('up', '--detach', '--no-build');
    await host.healthy(waitMs);
    samples.push(performance.now() - started);
    memory = await memoryOf(host);
    await host.compose('down', '--volumes');
  }
  const sum = (pattern: RegExp): string =>
    `${Math.round(memory.filter(([name]) => pattern.test(name)).reduce((total, [, each]) => total + each, 0))} MiB`;
  const sums = [/apiserver/, /node/, /scheduler|manager|balancer|demo.demo/].map(sum);
  return {
    header: ['Docker Compose', 'until all are healthy', '3 apiservers', '3 nodes with their pods', 'other containers'],
    rows: [['Start and memory, with built images', medianAndRange('ms', samples), ...sums]],
  };
}

async function memoryOf(host: ComposeHost): Promise<[string, number][]> {
  const lines = (await host.docker('stats', '--no-stream', '--format', '{{.Name}} {{.MemUsage}}')).trim().split('\n');
  const mebibytesPerUnit: Record<string, number> = { KiB: 1 / 1024, MiB: 1, GiB: 1024 };
  return lines.map((line) => {
    const [, name = '', amount = '', unit = ''] = /^(\S+) ([\d.]+)(\w+)/.exec(line) ?? [];
    return [name, Number(amount) * (mebibytesPerUnit[unit] ?? 1)];
  });
}
