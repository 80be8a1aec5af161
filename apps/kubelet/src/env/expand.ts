import { SizeBudget } from '../size-budget.ts';

/** Creates the budget for a part of a container. Linux starts no program with over 6 MiB of arguments and variables. */
export function processBudget(part: string): SizeBudget {
  return new SizeBudget(`${part} of the container`, 6);
}

/**
 * Replaces $(NAME) with the value of the variable NAME, and $$ with a dollar sign. References to unknown variables stay
 * unchanged.
 * @throws {TooLargeError} if the inserted values exceed the budget
 */
export function expandVariables(text: string, values: ReadonlyMap<string, string>, budget: SizeBudget): string {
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
