interface Task {
  readonly run: string | symbol;
  readonly replaced: AbortController;
  readonly ended: Promise<unknown>;
}

const maxTasksOfVolume = 16;

/**
 * Lets only one run of a command work on each volume. A task aborts the tasks of other runs, and starts when they have
 * ended. So a command whose machine has lost its power does not block the next one.
 */
export class LatestRun {
  readonly #tasks = new Map<string, Set<Task>>();

  async run<T>(volume: string, run: Task['run'], work: (replaced: AbortSignal) => Promise<T>): Promise<T> {
    const tasks = this.#tasks.get(volume) ?? new Set<Task>();
    const others = [...tasks].filter((task) => task.run !== run);
    for (const { replaced } of others) replaced.abort(new Error(`another command is moving the volume ${volume}`));
    if (tasks.size >= maxTasksOfVolume) throw new Error(`earlier tasks for the volume ${volume} have not ended`);
    const replaced = new AbortController();
    const ended = Promise.allSettled(others.map((task) => task.ended)).then(() => work(replaced.signal));
    const task = { run, replaced, ended };
    this.#tasks.set(volume, tasks.add(task));
    try {
      return await ended;
    } finally {
      tasks.delete(task);
      if (tasks.size === 0) this.#tasks.delete(volume);
    }
  }
}
