import { checkOperator } from '@wherry/check-operator';
import { checkoutRoot } from '../../harness/programs.ts';
import { duration, median, ratio, type Table } from '../report.ts';

const fixtures = `${checkoutRoot}test/cluster/check-operator/fixtures`;
const runsWithoutFaults = 3;

/** Measures the plans of a correct operator with the default settings, beside a run of its scenario without faults. */
export async function operatorPlans(): Promise<Table> {
  const command = [process.execPath, `${fixtures}/orders-operator.ts`];
  const options = { scenario: `${fixtures}/orders`, command, parallel: 1 };
  const { outcome, results, text } = await checkOperator(options);
  if (outcome !== 'passed') throw new Error(text);
  const started = performance.now();
  await checkOperator({ ...options, plans: ['none'] });
  const plainMs = (performance.now() - started) / runsWithoutFaults;
  const row = (title: string, names: RegExp): string[] => {
    const planMs = median(results.filter(({ plan }) => names.test(plan)).map(({ durationMs }) => durationMs));
    return [title, duration(planMs), duration(plainMs), ratio(planMs / plainMs)];
  };
  return {
    header: ['One plan of `check-operator`, with its cluster', 'time', 'run without faults', 'times as long'],
    rows: [
      row('A failed write', /^(timeout|conflict|error):/),
      row('A kill and a restart', /^kill:/),
      row('Late or lost events', /^(late|lost)-/),
      row(`The median of all ${results.length} plans`, /./),
    ],
  };
}
