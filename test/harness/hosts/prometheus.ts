import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { kubectl, checkoutRoot } from '../programs.ts';
import { eventually } from '../wait.ts';
import { loadCondaImage } from './conda-image.ts';
import { ok } from '../run.ts';

const folder = `${checkoutRoot}docs/monitoring`;

/** Gives the local Docker engine the image of the documented Prometheus. */
export async function loadPrometheusImage(): Promise<void> {
  const manifest = readFileSync(`${folder}/prometheus.yaml`, 'utf8');
  await loadCondaImage('prometheus', /image: (\S+)/.exec(manifest)?.[1] ?? '');
}

/**
 * Installs the documented Prometheus with the documented rules and those of the file $WHERRY_RULES, and waits until it
 * is ready. Does nothing if an earlier test file has installed it.
 */
export async function installPrometheus(): Promise<void> {
  const found = await ok(kubectl, [
    'get',
    'deployment',
    '-A',
    '--field-selector=metadata.name=prometheus',
    '-o',
    'name',
  ]);
  if (found !== '') return;
  await loadPrometheusImage();
  await ok(kubectl, ['create', 'namespace', 'monitoring']);
  const data = { 'cluster.rules.yml': readFileSync(`${folder}/cluster.rules.yml`, 'utf8'), ...moreRules() };
  const rules = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'prometheus-rules', namespace: 'monitoring' },
    data,
  };
  await ok(kubectl, ['create', '-f', '-'], { input: JSON.stringify(rules) });
  await ok(kubectl, ['apply', '-f', `${folder}/prometheus.yaml`]);
  await ok(kubectl, ['-n', 'monitoring', 'rollout', 'status', 'deployment/prometheus', '--timeout=120s']);
}

/** Reads a file of rules, or an object of the Prometheus Operator that contains them. */
function moreRules(): Record<string, string> {
  const path = process.env['WHERRY_RULES'];
  if (path === undefined) return {};
  const { spec, groups } = parse(readFileSync(path, 'utf8')) as { spec?: { groups: unknown }; groups?: unknown };
  return { 'more.rules.yml': JSON.stringify({ groups: spec?.groups ?? groups }) };
}

/**
 * Requests a path of Prometheus' API through the apiserver. Retries, because the pod is not always ready on a busy
 * machine.
 */
export async function ask<T>(path: string, parameters: Record<string, string> = {}): Promise<T> {
  const url = `/api/v1/namespaces/monitoring/services/prometheus:web/proxy/api/v1/${path}`;
  const query = new URLSearchParams(parameters).toString();
  const answer = eventually(`Prometheus answers ${path}`, () => ok(kubectl, ['get', '--raw', `${url}?${query}`]));
  return answer.then((text) => (JSON.parse(text) as { data: T }).data);
}

type Labels = Readonly<Record<string, string>>;
type Point = readonly [seconds: number, value: string];

/** Returns the current result of an expression: its labels and numbers. */
export async function query(expression: string): Promise<{ labels: Labels; value: number }[]> {
  const { result } = await ask<{ result: { metric: Labels; value: Point }[] }>('query', { query: expression });
  return result.map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }));
}

/** Returns the scraped values of one series in the last minutes, such as `up{job="kubelet"}[5m]`. */
export async function scrapedValues(selector: string): Promise<{ timeMs: number; value: number }[]> {
  const { result } = await ask<{ result: { values: Point[] }[] }>('query', { query: selector });
  if (result.length > 1) throw new Error(`${selector} selects ${result.length} series`);
  return (result[0]?.values ?? []).map(([seconds, value]) => ({ timeMs: seconds * 1000, value: Number(value) }));
}

interface Target {
  readonly labels: { readonly job: string; readonly instance: string };
  readonly scrapeUrl: string;
  readonly health: string;
  readonly lastError: string;
}

/** Waits until all targets have been scraped, and returns them. */
export function scrapedTargets(): Promise<Target[]> {
  return eventually('all targets are scraped', async () => {
    const { activeTargets } = await ask<{ activeTargets: Target[] }>('targets', { state: 'active' });
    return activeTargets.length > 0 && activeTargets.every(({ health }) => health !== 'unknown') && activeTargets;
  });
}

interface Rule {
  readonly name: string;
  readonly type: 'alerting' | 'recording';
  readonly health: string;
  readonly lastError?: string;
  /** Only alerts have it: inactive, pending or firing. */
  readonly state?: string;
}

/** Waits until all rules have been evaluated, and returns them. */
export function evaluatedRules(): Promise<Rule[]> {
  return eventually('all rules are evaluated', async () => {
    const { groups } = await ask<{ groups: { rules: Rule[] }[] }>('rules');
    const all = groups.flatMap((group) => group.rules);
    return all.length > 0 && all.every(({ health }) => health !== 'unknown') && all;
  });
}
