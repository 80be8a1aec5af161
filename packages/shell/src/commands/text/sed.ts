import { withErrorPrefix } from '../../kernel/errors.ts';
import { checkSize } from '../../kernel/limits.ts';
import { open } from '../../kernel/open-files.ts';
import { putBack, readLine } from '../../kernel/reading.ts';
import type { OpenFile, Task } from '../../kernel/task.ts';
import { type Match, offsetAfter } from '../../values/regex.ts';
import { copyPermissions } from '../files/permissions.ts';
import { inputs } from '../inputs.ts';
import { Options } from '../options.ts';
import { type Address, type Rule, SedParser, type Substitution } from './sed-script.ts';

/** A parsed script. With `isQuiet`, only its rules print. */
type Script = { rules: Rule[]; isQuiet: boolean };

/** The line that the rules work on. */
interface Line {
  text: string;
  /** Counted from 1, across all files. */
  readonly number: number;
  /** Reads ahead. Only the address `$` does so, which keeps `tail -f | sed` from lagging by one line. */
  isLast(): Promise<boolean>;
  print(): Promise<void>;
}

/** `sed [-niE] (SCRIPT | -e SCRIPT...) [FILE...]` applies rules to each line. sed-script.ts has their grammar. */
export async function sed(task: Task): Promise<void> {
  const options = new Options(task, 'n i E|r e=');
  const source = options.has('e') ? options.all('e').join('\n') : options.takeOperand();
  const rules = await new SedParser(task, source, options.has('E')).parse();
  const script = { rules, isQuiet: options.has('n') };
  if (!options.has('i')) return edit(task, script, options.operands, task.file(1));
  for await (const { name } of inputs(task, options.expect(1))) await editInPlace(task, script, name);
}

/** The real command replaces the file, so it needs a writable folder, and fails on a mount point. */
async function editInPlace(task: Task, script: Script, name: string): Promise<void> {
  const path = task.path(name);
  const draft = `${path}.${task.pid}.sed`;
  const output = withErrorPrefix(`can't create temp file '${name}XXXXXX'`, () => open(task, draft, 'write'));
  await edit(task, script, [name], output);
  copyPermissions(task, draft, task.files.require(path));
  withErrorPrefix(`can't move '${draft}' to '${name}'`, () => task.files.moveFile(draft, path));
}

async function edit(task: Task, { rules, isQuiet }: Script, names: string[], output: OpenFile): Promise<void> {
  let lineNumber = 0;
  let fileNumber = 0;
  // A last line without a newline gets one only if more output follows.
  let missingNewline = '';
  for await (const { file } of inputs(task, names)) {
    fileNumber++;
    const isLastFile = fileNumber >= names.length;
    for (;;) {
      const input = await readLine(task, file);
      if (input === undefined) break;
      lineNumber++;
      const newline = input.endsWith('\n') ? '\n' : '';
      const line: Line = {
        text: input.replace('\n', ''),
        number: lineNumber,
        isLast: async () => isLastFile && isAtEnd(task, file),
        async print() {
          await task.write(output, missingNewline + line.text + newline);
          missingNewline = newline ? '' : '\n';
        },
      };
      const ending = await applyRules(task, rules, line);
      if (!isQuiet && ending !== 'delete') await line.print();
      if (ending === 'quit') return;
    }
  }
}

async function isAtEnd(task: Task, file: OpenFile): Promise<boolean> {
  const ahead = await task.read(file);
  if (ahead) putBack(file, ahead);
  return !file.unread;
}

/** Returns the action that skipped the remaining rules, if there was one. */
async function applyRules(task: Task, rules: Rule[], line: Line): Promise<'delete' | 'quit' | undefined> {
  for (const rule of rules) {
    await task.work(16);
    const isSelected = await select(rule, line);
    const applies = rule.isNegated ? !isSelected : isSelected;
    if (!applies) continue;
    const { action } = rule;
    if (action === 'delete' || action === 'quit') return action;
    if (action === 'print') {
      await line.print();
      continue;
    }
    const changed = await substitute(task, action, line.text);
    if (changed === undefined) continue;
    line.text = changed;
    if (action.prints) await line.print();
  }
  return undefined;
}

/** Returns whether the addresses of a rule select a line, and notes whether their range continues after that line. */
async function select(rule: Rule, line: Line): Promise<boolean> {
  const { from, to, isInRange: wasInRange } = rule;
  const isSelected = wasInRange || from === undefined || (await matches(from, line));
  if (!isSelected || to === undefined) return isSelected;
  if (typeof to === 'number') {
    rule.isInRange = line.number < to;
  } else {
    // A pattern cannot end a range on its first line.
    const endsHere = wasInRange && (await matches(to, line));
    rule.isInRange = !endsHere;
  }
  return true;
}

async function matches(address: Address, line: Line): Promise<boolean> {
  if (address === '$') return line.isLast();
  if (typeof address === 'number') return address === line.number;
  return (await address(line.text)) !== undefined;
}

/** Returns undefined if nothing was replaced. */
async function substitute(task: Task, substitution: Substitution, text: string): Promise<string | undefined> {
  const { search, replacement, firstMatch, isGlobal } = substitution;
  // `result` stands for the text up to `end`.
  let result = '';
  let end = 0;
  let count = 0;
  let searchFrom = 0;
  while (count < firstMatch || isGlobal) {
    const match = await search(text, searchFrom);
    if (!match) break;
    searchFrom = offsetAfter(match);
    // An empty match directly after another match does not count.
    if (count > 0 && match.end === end) continue;
    count++;
    result += text.slice(end, match.start);
    end = match.end;
    await task.work(replacement.length);
    // The matches before the wanted one are replaced with themselves.
    const tokens = count < firstMatch ? ['&'] : replacement;
    for (const token of tokens) {
      result += expandToken(token, match);
      checkSize(result.length + text.length - end);
    }
  }
  return count < firstMatch ? undefined : result + text.slice(end);
}

/** In a replacement, `&` is the whole match, and `\1` is its first group. */
function expandToken(token: string, { groups }: Match): string {
  const character = token.slice(-1);
  const isReference = token === '&' || /^\\\d$/.test(token);
  if (!isReference) return character;
  const group = token === '&' ? 0 : Number(character);
  return groups[group] ?? '';
}
