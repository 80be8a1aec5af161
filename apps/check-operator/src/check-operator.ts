import { formatDuration } from '@wherry/basics';
import { createCa, issue } from '@wherry/pki';
import { checkOptions, readManifests } from '@wherry/standalone/for-check-operator';
import { expectationsOf, noDetails } from './attempt.ts';
import { describeUncovered, orderPlans, planKinds } from './coverage.ts';
import { parseIgnoreRules } from './fields.ts';
import { planInstallation } from './installation.ts';
import { Judge } from './judge.ts';
import { CheckInputError, settingsOf, type CheckOperatorOptions } from './options.ts';
import { choosePlans, type Plan } from './plans.ts';
import { hasFixedWebhookPort, isFree } from './ports.ts';
import { MissingPermissions, recordReference, type StepRecord } from './reference.ts';
import { createReport, section, type CheckReport, type PlanResult } from './report.ts';
import { Undecided, type Setup } from './run.ts';
import { readScenario } from './scenario.ts';

const referenceCount = 3;
const maxDifferences = 100;

/**
 * Runs an operator through a scenario: three times without faults, and then once for each fault that its requests
 * allow. Each run has a new cluster, and must reach the same state after each step.
 *
 * - The operator is a process with the rights of the caller. All its processes have ended when the promise settles.
 * - A finding does not reject the promise. Check the `outcome` of the report.
 *
 * @throws {CheckInputError} if an option is invalid, or the scenario does not work without faults
 * @example
 * const report = await checkOperator({ scenario: 'scenario', manifests: ['install.yaml'], command: ['bin/manager'] });
 * assert.equal(report.outcome, 'passed', report.text);
 */
export async function checkOperator(options: CheckOperatorOptions): Promise<CheckReport> {
  const stop = new AbortController();
  const setup = await prepare(options, stop.signal).catch((error: Error) => {
    throw new CheckInputError(error.message, { cause: error });
  });
  const budget = setTimeout(
    () => stop.abort(new Undecided(`the --budget of ${formatDuration(setup.budgetMs)} was used up`)),
    setup.budgetMs,
  );
  try {
    for (const note of setup.installation.notes) setup.onProgress?.(note);
    setup.onProgress?.(`Running the scenario ${referenceCount} times without faults.`);
    const { references, parallel } = await recordReferences(setup);
    const expectations = expectationsOf(setup.steps, references);
    // The cluster's own certificates differ from the start.
    const [atStart, ...afterSteps] = expectations.map(({ state }) => state.unstable);
    const unstable = [...new Set(afterSteps.flat()).difference(new Set(atStart))];
    for (const line of section('These values differ between the runs, and are not compared:', unstable)) {
      setup.onProgress?.(line);
    }
    const plans = orderPlans(choosePlans(references, setup.plans ?? []));
    // Each plan runs once before any is repeated.
    const runs = Array.from({ length: setup.repeat }, () => plans).flat();
    const results = await runPlans({ ...setup, parallel }, runs, new Judge(setup, expectations), stop);
    const uncovered = describeUncovered(runs, (index) => results[index]!.durationMs > 0, setup.steps);
    return createReport(results, unstable, uncovered);
  } catch (thrown) {
    const error: unknown = setup.signal.aborted ? setup.signal.reason : thrown;
    if (!(error instanceof MissingPermissions || error instanceof Undecided)) throw error;
    const outcome = error instanceof Undecided ? 'undecided' : 'finding';
    return createReport(
      [{ ...noDetails, plan: 'none', fault: 'none', outcome, message: error.message, durationMs: 0 }],
      [],
      outcome === 'undecided' ? ['Not covered: all plans, because the runs without faults did not finish.'] : [],
    );
  } finally {
    clearTimeout(budget);
  }
}

async function prepare(options: CheckOperatorOptions, stopped: AbortSignal): Promise<Setup> {
  const settings = settingsOf(options);
  checkOptions(options.cluster ?? {});
  const hasKnownKind = (name: string): boolean =>
    planKinds.some((kind) => name === kind || name.startsWith(`${kind}:`));
  const unknown = options.plans?.find((name) => name !== 'none' && !hasKnownKind(name));
  if (unknown !== undefined) {
    throw new Error(`unknown plan "${unknown}": its name must begin with one of ${planKinds.join(', ')}`);
  }
  const { steps, definitions } = await readScenario(options.scenario);
  const manifests = await readManifests(options.manifests ?? [], false);
  const installation = planInstallation([...manifests, ...definitions], options.serviceAccount);
  if (installation.hasWebhooks && hasFixedWebhookPort(settings) && !(await isFree(settings.webhookPort))) {
    throw new Error(
      `the webhook port ${settings.webhookPort} is not available. Stop the program that uses it, or give the operator {webhook-port}`,
    );
  }
  const ca = await createCa('webhook-ca');
  return {
    ...settings,
    steps,
    installation,
    isIgnored: parseIgnoreRules(options.ignore ?? []),
    webhookCa: ca.cert,
    certificate: await issue(ca, { commonName: 'webhook', ipAddresses: ['127.0.0.1'], usages: ['server'] }),
    signal: options.signal ? AbortSignal.any([options.signal, stopped]) : stopped,
  };
}

/** The second and the third run also show whether two copies of the operator can run at the same time. */
async function recordReferences(setup: Setup): Promise<{ references: StepRecord[][]; parallel: number }> {
  const references = [await recordReference(setup)];
  const hasFixedPort = setup.installation.hasWebhooks && hasFixedWebhookPort(setup);
  if (setup.parallel > 1 && !hasFixedPort) {
    // A failure that has another cause than the second copy happens again below.
    const together = await Promise.allSettled([recordReference(setup), recordReference(setup)]);
    references.push(...together.filter((one) => one.status === 'fulfilled').map(({ value }) => value));
    setup.signal.throwIfAborted();
  }
  const parallel = references.length === referenceCount ? setup.parallel : 1;
  if (parallel < setup.parallel) {
    const reason = hasFixedPort ? 'The webhooks have a fixed port' : 'A second copy of the operator failed';
    const placeholder = hasFixedPort ? '{webhook-port}' : '{port}';
    setup.onProgress?.(
      `${reason}, so the plans run one at a time. In an argument, ${placeholder} stands for a free port.`,
    );
  }
  while (references.length < referenceCount) references.push(await recordReference(setup));
  return { references, parallel };
}

/** Returns a result for each plan. Those that the budget has cut off are undecided. */
async function runPlans(
  setup: Setup,
  plans: readonly Plan[],
  judge: Judge,
  stop: AbortController,
): Promise<PlanResult[]> {
  const results = new Map<number, PlanResult>();
  const headOf = ({ name, step, description }: Plan) => ({
    plan: name,
    fault: `during ${setup.steps[step]!.title}, ${description}`,
  });
  // The workers share one iterator, so each plan goes to one of them.
  const queue = plans.entries();
  const work = async (): Promise<void> => {
    for (const [index, plan] of queue) {
      const started = performance.now();
      const { step: _step, ...result } = await judge.decide(plan);
      const durationMs = Math.round(performance.now() - started);
      results.set(index, {
        ...headOf(plan),
        ...result,
        differences: result.differences.slice(0, maxDifferences),
        durationMs,
      });
      const seconds = (durationMs / 1_000).toFixed(1);
      setup.onProgress?.(`[${results.size}/${plans.length}] ${result.outcome.padEnd(9)} ${plan.name} (${seconds}s)`);
    }
  };
  await Promise.all(Array.from({ length: setup.parallel }, () => work().catch((error: unknown) => stop.abort(error))));
  if (!(setup.signal.reason instanceof Undecided)) setup.signal.throwIfAborted();
  return plans.map(
    (plan, index) =>
      results.get(index) ?? {
        ...headOf(plan),
        ...noDetails,
        outcome: 'undecided',
        message: (setup.signal.reason as Error).message,
        durationMs: 0,
      },
  );
}
