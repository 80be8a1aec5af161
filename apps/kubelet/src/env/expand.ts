/** Linux starts no program whose arguments and environment are larger than 6 MiB, so no usable container is refused. */
const maxMebibytes = 6;

/** Thrown if the environment or the arguments of a container are too large. */
export class TooLargeError extends Error {}

/** Limits the text that is built for one container. Without it, variables that refer to each other could double it. */
export class SizeBudget {
  readonly #subject: string;
  #left = maxMebibytes * 2 ** 20;

  /** @param subject name of the text in the error message */
  constructor(subject: string) {
    this.#subject = subject;
  }

  /** @throws {TooLargeError} if the limit is exceeded */
  spend(length: number): void {
    this.#left -= length;
    if (this.#left < 0) throw new TooLargeError(`${this.#subject} of the container exceed ${maxMebibytes} MiB`);
  }
}

/**
 * Replaces $(NAME) with the value of the variable NAME, and $$ with a dollar sign. References to unknown variables stay
 * unchanged.
 * @throws {TooLargeError} if the inserted values exceed the budget
 */
export function expandVariables(
  text: string,
  values: ReadonlyMap<string, string>,
  budget = new SizeBudget('the expanded variables'),
): string {
  return text.replaceAll(/\$\$|\$\(([^()]*)\)/g, (whole, name: string | undefined) => {
    if (whole === '$$') return '$';
    const value = values.get(name ?? '');
    budget.spend(value?.length ?? 0);
    return value ?? whole;
  });
}

/** Returns the variables that a text refers to as $(NAME), but that are missing or empty. */
export function findMissingVariables(text: string, values: ReadonlyMap<string, string>): string[] {
  const wanted = [...text.matchAll(/\$\$|\$\(([^()]*)\)/g)]
    .map((match) => match[1])
    .filter((name) => name !== undefined);
  return [...new Set(wanted.filter((name) => !values.get(name)))].toSorted();
}
