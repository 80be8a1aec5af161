import { setTimeout as sleep } from 'node:timers/promises';
import { host, setHost } from '@wherry/dashboard/page/client/host.ts';
import {
  commandsOf,
  LessonError,
  type Code,
  type Lesson,
  type Step,
} from '@wherry/dashboard/page/lessons/format/lesson.ts';
import { runCheck, type Verdict } from '@wherry/dashboard/page/lessons/run/check.ts';
import { LessonRunner } from '@wherry/dashboard/page/lessons/run/lesson-runner.ts';
import { fillIn } from '@wherry/dashboard/page/lessons/run/set-up.ts';
import { connectTo } from '../page/worker-connection.ts';
import type { ThreadCluster } from './thread-cluster.ts';

// These times are on the clock of the cluster, which skips ahead.
const tickMs = 2_000;
/** A check that passes within this time without its solution does not depend on the learner. */
const waitBeforeMs = 60_000;
const waitAfterMs = 600_000;

// These times are real.
const maxCommandMs = 120_000;
const commandTickMs = 500;

/**
 * Shows that each check of a lesson fails before its solution, and passes after it.
 * @throws {LessonError} for the first step of which this is not true
 */
export async function verifyLesson(
  lesson: Lesson,
  cluster: ThreadCluster,
  onPass: (step: Step) => void,
): Promise<void> {
  const verify = async (): Promise<void> => {
    const namespace = await start(lesson, cluster);
    for (const step of lesson.steps) {
      if (!(await watchCheck(step, namespace, cluster, waitBeforeMs)).unmet)
        throw new LessonError(step.check[0]!.line, `the check of "${step.title}" passes before its solution.`);
      for (const command of commandsOf(step.solution)) await runCommand(command, namespace, cluster);
      const { unmet, reason, problem } = await watchCheck(step, namespace, cluster, waitAfterMs);
      if (unmet)
        throw new LessonError(
          unmet.line,
          `the check of "${step.title}" fails after its solution: ${problem ?? reason}`,
        );
      onPass(step);
    }
  };
  await Promise.race([verify(), cluster.failed]);
}

/** Starts the lesson with the code of the page. @returns its namespace */
async function start(lesson: Lesson, { worker, nowMs }: ThreadCluster): Promise<string> {
  const storage = { getItem: () => null, setItem: () => undefined, removeItem: () => undefined };
  const { urlOfFile, window, linkPrefix } = host;
  setHost({ ...connectTo(worker), nowMs, storage, urlOfFile, window, linkPrefix });
  const runner = await LessonRunner.create('default');
  const { namespace } = await runner.start(lesson, { isStrict: true });
  await worker.enterNamespace(namespace);
  return namespace;
}

/** Repeats a check until it passes, or the time is over. */
async function watchCheck(step: Step, namespace: string, { worker }: ThreadCluster, limitMs: number): Promise<Verdict> {
  for (let waitedMs = 0; ; waitedMs += tickMs) {
    const verdict = await runCheck(step.check, namespace);
    if (verdict.isFinal) throw new Error(verdict.problem);
    if (!verdict.unmet || waitedMs >= limitMs) return verdict;
    await worker.advanceClock(tickMs);
  }
}

/** Runs a block of commands. The clock goes faster meanwhile, for commands that wait. */
async function runCommand({ text, line }: Code, namespace: string, { worker }: ThreadCluster): Promise<void> {
  const running = worker.runScript(fillIn(text, namespace));
  const endMs = Date.now() + maxCommandMs;
  while (Date.now() < endMs) {
    const result = await Promise.race([running, sleep(commandTickMs)]);
    if (result?.exitCode === 0) return;
    if (result)
      throw new LessonError(line, `the solution ends with the exit code ${result.exitCode}.\n${result.output}`);
    await worker.advanceClock(tickMs);
  }
  throw new LessonError(line, `the solution has not ended after ${maxCommandMs / 1000} seconds.`);
}
