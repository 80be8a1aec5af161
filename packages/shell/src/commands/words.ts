/** The arguments that a parser has not consumed yet. */
export class Words {
  readonly #words: readonly string[];
  #position = 0;

  constructor(words: readonly string[]) {
    this.#words = words;
  }

  /** Returns the next word, or a later one, without consuming it. */
  peek(distance = 0): string | undefined {
    return this.#words[this.#position + distance];
  }

  skip(count: number): void {
    this.#position += count;
  }

  take(): string | undefined {
    const word = this.peek();
    this.skip(1);
    return word;
  }

  /** Consumes and returns the next word if it passes a test. */
  takeIf(isWanted: (word: string) => boolean): string | undefined {
    const word = this.peek();
    return word !== undefined && isWanted(word) ? this.take() : undefined;
  }

  /** Consumes the next word if it is the given one, and returns whether it was. */
  accept(wanted: string): boolean {
    return this.takeIf((word) => word === wanted) !== undefined;
  }

  rest(): string[] {
    return this.#words.slice(this.#position);
  }
}
