import { afterLast } from './bytes.ts';

const maxLineLength = 4096;
const maxHistory = 100;
const maxListed = 200;

const eraseBelow = '\x1b[J';
export const clearScreen = `\x1b[H${eraseBelow}`;
/** A sequence such as a color, which takes no room on the screen. */
const controlSequence = /\x1b\[[\d;]*[@-~]/g;
/** Other characters could be syntax of the shell, or of the screen. */
const harmlessWord = /^[\w@%+=:,./-]+$/;

/** Terminals send some keys in several ways. '[' stands for the start of an escape sequence, `ESC [` or `ESC O`. */
const keyNames = new Map(
  Object.entries({
    '\x7f': 'Backspace',
    '\b': 'Backspace',
    '\x04': 'Delete',
    '[3~': 'Delete',
    '\x15': 'Ctrl-U',
    '\x0b': 'Ctrl-K',
    '\x17': 'Ctrl-W',
    '\x0c': 'Ctrl-L',
    '\x01': 'Home',
    '[H': 'Home',
    '[1~': 'Home',
    '\x05': 'End',
    '[F': 'End',
    '[4~': 'End',
    '[A': 'Up',
    '[B': 'Down',
    '[C': 'Right',
    '[D': 'Left',
  } as const),
);

/** The line that is being typed. Each method that changes it returns the output that updates the screen. */
export class LineEditor {
  readonly #columns: () => number;
  /** The text before the line. */
  #prompt = '';
  #line: string[] = [];
  #cursor = 0;
  /** The line being typed, and then the earlier lines from the newest to the oldest. */
  #history = [''];
  #historyIndex = 0;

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
    const lastBreak = Math.max(all.lastIndexOf('\n'), all.lastIndexOf('\r'));
    this.#prompt = all.slice(lastBreak + 1);
  }

  /** Returns the line, and begins a new one. */
  take({ remembers = false } = {}): string {
    const line = this.#line.join('');
    const isRepeated = line === this.#history[1];
    if (remembers && line !== '' && !isRepeated) {
      this.#history = ['', line, ...this.#history.slice(1, maxHistory)];
    }
    this.#line = [];
    this.#cursor = 0;
    this.#historyIndex = 0;
    this.#prompt = '';
    return line;
  }

  moveToEnd(): string {
    return this.#move(this.#line.length);
  }

  press(key: string): string {
    const cursor = this.#cursor;
    const end = this.#line.length;
    switch (keyNames.get(key.replace(/^\x1b[[O]/, '['))) {
      case 'Backspace':
        return this.#replace(Math.max(0, cursor - 1), cursor);
      case 'Delete':
        return this.#replace(cursor, cursor + 1);
      case 'Ctrl-U':
        return this.#replace(0, cursor);
      case 'Ctrl-K':
        return this.#replace(cursor, end);
      case 'Ctrl-W':
        return this.#replace(this.#startOfPreviousWord(), cursor);
      case 'Ctrl-L':
        return this.#drawAfter(clearScreen);
      case 'Home':
        return this.#move(0);
      case 'End':
        return this.#move(end);
      case 'Left':
        return this.#move(Math.max(0, cursor - 1));
      case 'Right':
        return this.#move(Math.min(end, cursor + 1));
      case 'Up':
        return this.#recall(Math.min(this.#history.length - 1, this.#historyIndex + 1));
      case 'Down':
        return this.#recall(Math.max(0, this.#historyIndex - 1));
    }
    const isPrintable = key >= ' ' || key === '\t';
    if (!isPrintable || end >= maxLineLength) return '';
    return this.#replace(cursor, cursor, key);
  }

  /** Extends the word before the cursor as far as the matching words agree. If they do not, lists them. */
  complete(words: readonly string[]): string {
    const typed = afterLast(this.beforeCursor, ' ');
    const matches = [...new Set(words)].filter((word) => word.startsWith(typed) && harmlessWord.test(word)).sort();
    if (matches.length === 0 || this.#line.length >= maxLineLength) return '';
    const common = matches.reduce(commonPrefix);
    if (matches.length > 1 && common === typed) return this.#drawAfter(`\n${matches.slice(0, maxListed).join('  ')}\n`);
    const space = matches.length === 1 && !common.endsWith('/') ? ' ' : '';
    return this.#replace(this.#cursor, this.#cursor, common.slice(typed.length) + space);
  }

  #startOfPreviousWord(): number {
    const wordEnd = this.#line.findLastIndex((character, index) => index < this.#cursor && character !== ' ');
    return wordEnd < 0 ? 0 : this.#line.lastIndexOf(' ', wordEnd) + 1;
  }

  /** Shows a line of the history. The line that was being typed is kept for the way back. */
  #recall(index: number): string {
    if (this.#historyIndex === 0) this.#history[0] = this.#line.join('');
    this.#historyIndex = index;
    return this.#replace(0, this.#line.length, this.#history[index]);
  }

  /** Prints a text after the line, and then the prompt and the line again. */
  #drawAfter(text: string): string {
    const cursor = this.#cursor;
    const toEnd = this.moveToEnd();
    this.#cursor = 0;
    const wholeLine = this.moveToEnd();
    const backToCursor = this.#move(cursor);
    return toEnd + text + this.#prompt + wholeLine + backToCursor;
  }

  #replace(start: number, end: number, text = ''): string {
    const toStart = this.#move(start);
    const added = Array.from(text);
    const removed = this.#line.splice(start, end - start, ...added);
    const restOfLine = this.moveToEnd();
    const erase = removed.length > 0 ? eraseBelow : '';
    const backToCursor = this.#move(start + added.length);
    return toStart + restOfLine + erase + backToCursor;
  }

  /** Moves the cursor: forward by printing the line again, and backward with control characters. */
  #move(to: number): string {
    const from = this.#cursor;
    const columns = this.#columns();
    this.#cursor = to;
    const promptWidth = this.#prompt.replaceAll(controlSequence, '').length;
    const column = (promptWidth + to) % columns;
    if (to > from) {
      // After the last column, the cursor stays in its row until another character arrives.
      const wrap = column === 0 ? `${this.#line[to] ?? ' '}\r` : '';
      return this.#line.slice(from, to).join('') + wrap;
    }
    const rowOf = (position: number) => Math.floor((promptWidth + position) / columns);
    const rowsUp = rowOf(from) - rowOf(to);
    if (rowsUp === 0) return '\b'.repeat(from - to);
    return `\x1b[${rowsUp}A\x1b[${column + 1}G`;
  }
}

function commonPrefix(a: string, b: string): string {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return a.slice(0, length);
}
