import { compactCases } from './compact-cases.ts';
import type { ContractBackend, ContractCase } from './contract-case.ts';
import { durabilityCases } from './durability-cases.ts';
import { leaseCases } from './lease-cases.ts';
import { rangeCases } from './range-cases.ts';
import { txnCases } from './txn-cases.ts';
import { watchCases } from './watch-cases.ts';

export type { ContractBackend, ContractCase } from './contract-case.ts';
export { ManualClock } from './manual-clock.ts';

/** The cases that every implementation of Storage must pass. */
export const contractCases: readonly ContractCase[] = [
  ...txnCases,
  ...rangeCases,
  ...watchCases,
  ...compactCases,
  ...leaseCases,
  ...durabilityCases,
];

/** The functions of a test runner that the contract needs. Those of vitest and node:test fit. */
export interface TestRunner {
  describe(name: string, body: () => void): unknown;
  test: { (name: string, body: () => Promise<void>): unknown; skip(name: string, body: () => Promise<void>): unknown };
}

/** Names of cases that an implementation cannot pass, with the reason. */
export type Exceptions = Readonly<Record<string, string>>;

/** Registers all cases, each with a backend of its own. @throws {Error} if `exceptions` names an unknown case */
export function storageContract(
  name: string,
  create: () => Promise<ContractBackend>,
  runner: TestRunner,
  exceptions: Exceptions = {},
): void {
  const unknown = Object.keys(exceptions).find((sentence) => !contractCases.some((each) => each.name === sentence));
  if (unknown !== undefined) throw new Error(`no case of the contract: ${unknown}`);
  runner.describe(`the storage contract on ${name}`, () => {
    for (const { name: sentence, run } of contractCases) {
      const body = async (): Promise<void> => {
        await using backend = await create();
        await run(backend);
      };
      const reason = exceptions[sentence];
      if (reason === undefined) runner.test(sentence, body);
      else runner.test.skip(`${sentence} [not here: ${reason}]`, body);
    }
  });
}
