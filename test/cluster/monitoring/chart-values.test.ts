import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { get } from '../../harness/hosts/one-host.ts';
import { installPrometheus, scrapedTargets } from '../../harness/hosts/prometheus.ts';
import { checkoutRoot, condaProgram } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const valuesFile = `${checkoutRoot}docs/monitoring/kube-prometheus-stack.yaml`;
const rulesFile = `${checkoutRoot}docs/monitoring/cluster.rules.yml`;

interface ServiceMonitorSpec {
  namespaceSelector: { matchNames: string[] };
  selector: { matchLabels: Record<string, string> };
  endpoints: {
    port: string;
    scheme: string;
    relabelings: { targetLabel: string; regex?: string; replacement: string }[];
  }[];
}

interface Endpoints {
  subsets: { addresses: { ip: string }[]; ports: { name: string; port: number }[] }[];
}

test('the file of rules, given to Helm as values, becomes the spec of a PrometheusRule', async () => {
  expect(await renderSpec('index .Values.extraManifests "wherry-rules"')).toEqual(
    parse(readFileSync(rulesFile, 'utf8')),
  );
});

test('the ServiceMonitor leads to the working targets of the controller-manager, the scheduler and the store', async () => {
  const monitor = await renderSpec('index .Values.extraManifests "wherry-control-plane" | toYaml');
  const targets = await targetsOf(monitor as ServiceMonitorSpec);
  await installPrometheus();
  await eventually(async () => {
    const working = (await scrapedTargets())
      .filter(({ labels, health }) => health === 'up' && /^(etcd|kube-.+)$/.test(labels.job))
      .map(({ labels, scrapeUrl }) => `${labels.job} ${scrapeUrl}`);
    expect(working).toHaveLength(3);
    expect(targets.toSorted()).toEqual(working.toSorted());
  });
});

/** Renders a value as a template, which kube-prometheus-stack does with each of its `extraManifests`. */
async function renderSpec(expression: string): Promise<unknown> {
  const chart = mkdtempSync(join(tmpdir(), 'chart-'));
  mkdirSync(join(chart, 'templates'));
  writeFileSync(join(chart, 'Chart.yaml'), '{ apiVersion: v2, name: stack, version: 1.0.0 }');
  writeFileSync(join(chart, 'templates/object.yaml'), `{{ tpl (${expression}) . }}`);
  const text = await ok(condaProgram('helm'), ['template', chart, '--values', valuesFile, '--values', rulesFile]);
  return (parse(text) as { spec: unknown }).spec;
}

/** Returns the job and the URL of each target on the first host. */
async function targetsOf({ namespaceSelector, selector, endpoints }: ServiceMonitorSpec): Promise<string[]> {
  const namespace = `--namespace=${namespaceSelector.matchNames[0]}`;
  const terms = Object.entries(selector.matchLabels).map(([key, value]) => `${key}=${value}`);
  const { items } = await get<{ items: { metadata: { name: string } }[] }>('services', namespace, '-l', terms.join());
  expect(items).toHaveLength(1);
  const { subsets } = await get<Endpoints>('endpoints', namespace, items[0]!.metadata.name);
  const { addresses, ports } = subsets[0]!;
  return endpoints.map(({ port, scheme, relabelings }) => {
    const address = `${addresses[0]?.ip}:${ports.find(({ name }) => name === port)?.port}`;
    const labels = new Map([['__address__', address]]);
    for (const { targetLabel, regex = '.*', replacement } of relabelings)
      labels.set(targetLabel, address.replace(new RegExp(`^${regex}$`), replacement));
    return `${labels.get('job')} ${scheme}://${labels.get('__address__')}/metrics`;
  });
}
