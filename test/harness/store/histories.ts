import { checkLinearizability, type Model, type Operation } from './linearizability.ts';

/** Records the operations of clients and their results by key, and checks whether they are linearizable. */
export class Histories<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #mayHaveHappened: (error: unknown, input: Input) => boolean;
  readonly #operations = new Map<string, Operation<Input, Output>[]>();
  #time = 0;

  /**
   * @param mayHaveHappened returns whether an operation that failed with this error may still have an effect, now or
   * later
   */
  constructor(model: Model<State, Input, Output>, mayHaveHappened: (error: unknown, input: Input) => boolean) {
    this.#model = model;
    this.#mayHaveHappened = mayHaveHappened;
  }

  get size(): number {
    let count = 0;
    for (const operations of this.#operations.values()) count += operations.length;
    return count;
  }

  /** Executes and records an operation. Throws the error of the operation. */
  async record(key: string, input: Input, call: () => Promise<Output>): Promise<Output> {
    const operation: Operation<Input, Output> = { input, called: this.#time++, returned: 0 };
    try {
      operation.output = await call();
      operation.returned = this.#time++;
    } catch (error) {
      if (this.#mayHaveHappened(error, input)) this.#keep(key, operation);
      throw error;
    }
    this.#keep(key, operation);
    return operation.output;
  }

  /**
   * Returns undefined if the operations on every key are linearizable, otherwise a description of the first key whose
   * are not.
   */
  firstContradiction(): string | undefined {
    for (const [key, operations] of this.#operations) {
      const verdict = checkLinearizability(this.#model, operations);
      if (verdict.linearizable === true) continue;
      const count = `${operations.length} operations on ${key}`;
      if (verdict.linearizable === undefined) return `${count}: too many orders to try`;
      return `${count}: no order of them is possible\n${operations.map((one) => JSON.stringify(one)).join('\n')}`;
    }
    return undefined;
  }

  #keep(key: string, operation: Operation<Input, Output>): void {
    const operations = this.#operations.get(key);
    if (operations === undefined) this.#operations.set(key, [operation]);
    else operations.push(operation);
  }
}
