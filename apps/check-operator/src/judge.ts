import { attempt, noDetails, type Attempt, type Expectation } from './attempt.ts';
import type { Disturbance } from './disturbances.ts';
import type { Plan } from './plans.ts';
import type { StateDifference } from './report.ts';
import type { Setup } from './run.ts';

const maxAttempts = 4;

/**
 * Decides plans.
 * A finding needs two failed runs, and a difference that an equally long run without the fault lacks.
 */
export class Judge {
  readonly #setup: Setup;
  readonly #expectations: readonly Expectation[];
  /** The runs without a fault, by step. A plan that adds actions has its own run, under its name. */
  readonly #controls = new Map<string | number, Promise<Attempt>>();

  constructor(setup: Setup, expectations: readonly Expectation[]) {
    this.#setup = setup;
    this.#expectations = expectations;
  }

  async decide(plan: Plan): Promise<Attempt> {
    // The later steps of a scenario do not expect the actions that a plan has added.
    const expectations = plan.control ? this.#expectations.slice(0, plan.step + 1) : this.#expectations;
    let failed: Attempt | undefined;
    for (let count = 1; ; count++) {
      // After a failure, the steps get more time to settle.
      const quietMs = failed ? this.#setup.settleMs : undefined;
      const result = await attempt(this.#setup, expectations, plan, quietMs);
      if (result.outcome === 'passed' && !failed) return plan.control ? { ...result, warnings: [] } : result;
      if (result.outcome === 'finding') {
        if (failed) return this.#compareWithControl(plan, result);
        failed = result;
      }
      if (count === maxAttempts) return failed ? undecided(failed, `only one of ${maxAttempts} runs failed`) : result;
    }
  }

  async #compareWithControl(plan: Plan, failed: Attempt): Promise<Attempt> {
    if (failed.differences.length === 0) return failed;
    const key = plan.control ? plan.name : failed.step;
    const controlRun = this.#controls.get(key) ?? this.#runControl(plan, failed.step);
    this.#controls.set(key, controlRun);
    const control = await controlRun;
    if (control.outcome !== 'passed' && control.differences.length === 0) {
      return undecided(failed, 'a further run without the fault did not finish');
    }
    const isInControl = ({ object, field, actual }: StateDifference): boolean =>
      control.differences.some(
        (other) => other.object === object && other.field === field && (!plan.control || other.actual === actual),
      );
    if (!failed.differences.every(isInControl)) return failed;
    if (plan.control) return { ...failed, ...noDetails, outcome: 'passed', message: '' };
    return undecided(failed, 'the result also varies without the fault, so raise --settle or use --ignore');
  }

  #runControl({ control }: Plan, step: number): Promise<Attempt> {
    const disturb: Disturbance = async (run, ownStep, reachExpected) => {
      if (control) await control(run, ownStep, reachExpected);
      else await run.perform(ownStep);
      run.faultAt = 0;
      await run.wait((idleMs) => idleMs >= this.#setup.patienceMs);
    };
    return attempt(this.#setup, this.#expectations.slice(0, step + 1), { step, disturb });
  }
}

function undecided(failed: Attempt, reason: string): Attempt {
  return { ...failed, outcome: 'undecided', message: `${reason}: ${failed.message}` };
}
