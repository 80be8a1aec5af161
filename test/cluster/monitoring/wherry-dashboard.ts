import { readFileSync } from 'node:fs';
import { query } from '../../harness/hosts/prometheus.ts';
import { checkoutRoot } from '../../harness/programs.ts';

interface Dashboard {
  readonly templating: { readonly list: readonly { name: string; query: string }[] };
  readonly panels: readonly { title: string; targets: readonly { expr: string }[] }[];
}

const path = `${checkoutRoot}docs/monitoring/wherry-dashboard.json`;
const { templating, panels } = JSON.parse(readFileSync(path, 'utf8')) as Dashboard;

export const panelTitles: readonly string[] = panels.map(({ title }) => title);

/** Runs the queries of a panel of Wherry's Grafana dashboard. @throws {Error} if one of them has no data */
export async function panelValues(title: string): Promise<number[]> {
  const panel = panels.find((one) => one.title === title);
  if (panel === undefined) throw new Error(`the dashboard has no panel "${title}"`);
  const values: number[] = [];
  for (const { expr } of panel.targets) {
    const found = await query(replaceVariables(expr));
    if (found.length === 0) throw new Error(`no data for ${expr}`);
    values.push(...found.map(({ value }) => value));
  }
  return values;
}

function replaceVariables(expression: string): string {
  let text = expression.replaceAll('$__rate_interval', '1m');
  for (const variable of templating.list) text = text.replaceAll(`$${variable.name}`, variable.query);
  return text;
}
