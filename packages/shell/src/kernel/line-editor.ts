const maxLineLength = 4096;
const maxHistory = 100;
const maxListed = 200;

/** The line that is being typed. Each method that changes it returns the output that updates the screen. */
export class LineEditor {
  readonly #columns: () => number;
  /** The text before the line. */
  #prompt = '';
  #line: string[] = [];
  #cursor = 0;
  /** The line being typed, and then the earlier lines from the newest to the oldest. */
  #history = [''];
  #recalled = 0;

  /** @param columns returns the width of the screen, or Infinity if it is unknown */
  constructor(columns: () => number) {
    this.#columns = columns;
  }

  get isEmpty(): boolean {
    return this.#line.length === 0;
  }

  get beforeCursor(): string {
    return this.#line.slice(0, this.#cursor).join('');
  }

  /** Follows the output of processes, to know the column in which the line begins. */
  noteOutput(text: string): void {
    const all = (this.#prompt + text).slice(-maxLineLength);
    this.#prompt = all.slice(Math.max(all.lastIndexOf('\n'), all.lastIndexOf('\r')) + 1);
  }

  /** Returns the line, and begins a new one. */
  take({ remembers = false } = {}): string {
    const line = this.#line.splice(0).join('');
    if (remembers && line && line !== this.#history[1])
      this.#history = ['', line, ...this.#history.slice(1, maxHistory)];
    [this.#cursor, this.#recalled, this.#prompt] = [0, 0, ''];
    return line;
  }

  moveToEnd(): string {
    return this.#move(this.#line.length);
  }

  press(key: string): string {
    const cursor = this.#cursor;
    const end = this.#line.length;
    const is = (...keys: string[]) => keys.includes(key.replace(/^\x1b[[O]/, '['));
    if (is('\x7f', '\b')) return this.#replace(Math.max(0, cursor - 1), cursor);
    if (is('\x04', '[3~')) return this.#replace(cursor, cursor + 1);
    if (is('\x15')) return this.#replace(0, cursor);
    if (is('\x0b')) return this.#replace(cursor, end);
    if (is('\x0c')) return this.#drawAfter('\x1b[H\x1b[J');
    if (is('\x01', '[H', '[1~')) return this.#move(0);
    if (is('\x05', '[F', '[4~')) return this.#move(end);
    if (is('[D')) return this.#move(Math.max(0, cursor - 1));
    if (is('[C')) return this.#move(Math.min(end, cursor + 1));
    if (is('\x17')) {
      const wordEnd = this.#line.findLastIndex((character, index) => index < cursor && character !== ' ');
      return this.#replace(wordEnd < 0 ? 0 : this.#line.lastIndexOf(' ', wordEnd) + 1, cursor);
    }
    if (is('[A', '[B')) {
      if (this.#recalled === 0) this.#history[0] = this.#line.join('');
      this.#recalled = Math.max(0, Math.min(this.#history.length - 1, this.#recalled + (is('[A') ? 1 : -1)));
      return this.#replace(0, end, this.#history[this.#recalled]);
    }
    return (key >= ' ' || key === '\t') && end < maxLineLength ? this.#replace(cursor, cursor, key) : '';
  }

  /** Extends the word before the cursor as far as the matching words agree. If they do not, lists them. */
  complete(words: readonly string[]): string {
    const typed = this.beforeCursor.split(' ').at(-1)!;
    // Other characters could be syntax of the shell, or of the screen.
    const matches = [...new Set(words)].filter((word) => word.startsWith(typed) && /^[\w@%+=:,./-]+$/.test(word));
    let common = matches.sort()[0];
    if (common === undefined || this.#line.length >= maxLineLength) return '';
    while (!matches.at(-1)!.startsWith(common)) common = common.slice(0, -1);
    if (matches.length > 1 && common === typed) return this.#drawAfter(`\n${matches.slice(0, maxListed).join('  ')}\n`);
    const space = matches.length === 1 && !common.endsWith('/') ? ' ' : '';
    return this.#replace(this.#cursor, this.#cursor, common.slice(typed.length) + space);
  }

  #drawAfter(text: string): string {
    const cursor = this.#cursor;
    const toEnd = this.moveToEnd();
    this.#cursor = 0;
    return toEnd + text + this.#prompt + this.moveToEnd() + this.#move(cursor);
  }

  #replace(start: number, end: number, text = ''): string {
    const toStart = this.#move(start);
    const added = Array.from(text);
    const erase = this.#line.splice(start, end - start, ...added).length > 0 ? '\x1b[J' : '';
    return toStart + this.moveToEnd() + erase + this.#move(start + added.length);
  }

  #move(to: number): string {
    const from = this.#cursor;
    const columns = this.#columns();
    this.#cursor = to;
    const start = this.#prompt.replaceAll(/\x1b\[[\d;]*[@-~]/g, '').length;
    const column = (start + to) % columns;
    // After the last column, the cursor stays in its row until another character arrives.
    if (to > from) return this.#line.slice(from, to).join('') + (column === 0 ? `${this.#line[to] ?? ' '}\r` : '');
    const rows = Math.floor((start + from) / columns) - Math.floor((start + to) / columns);
    return rows === 0 ? '\b'.repeat(from - to) : `\x1b[${rows}A\x1b[${column + 1}G`;
  }
}
