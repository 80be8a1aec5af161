import { CommandError, NotSimulated, withErrorPrefix } from '../kernel/errors.ts';
import { checkSize } from '../kernel/limits.ts';
import { open, readLine } from '../kernel/open-files.ts';
import type { OpenFile, Task } from '../kernel/task.ts';
import { inputs, Options } from './arguments.ts';
import { compileRegex, type Search } from './patterns.ts';

type Address = number | '$' | Search | undefined;
type Substitution = { search: Search; replacement: string[]; flags: string };
type Rule = { from: Address; to: Address; isNegated: boolean; action: string | Substitution; isInRange?: boolean };

export async function sed(task: Task): Promise<void> {
  const options = new Options(task, 'n i E|r e=');
  const script = options.has('e') ? options.all('e').join('\n') : options.expect(1).shift()!;
  const rules = await parseRules(task, script, options.has('E'));
  if (!options.has('i')) return edit(task, rules, options.operands, task.file(1), options.has('n'));
  for await (const [, name] of inputs(task, options.expect(1))) {
    // The real command replaces the file, so it needs a writable folder, and fails on a mount point.
    const path = task.path(name);
    const draft = `${task.path(name)}.${task.pid}.sed`;
    const output = withErrorPrefix(`can't create temp file '${name}XXXXXX'`, () => open(task, draft, 'write'));
    await edit(task, rules, [name], output, options.has('n'));
    const { mode, uid, gid } = task.files.require(path);
    task.files.change(draft, task.files.user.uid === 0 ? { mode, uid, gid } : { mode });
    withErrorPrefix(`can't move '${draft}' to '${name}'`, () => task.files.moveFile(draft, path));
  }
}

async function parseRules(task: Task, script: string, isExtended: boolean): Promise<Rule[]> {
  let rest = script;
  const take = (pattern: RegExp) => {
    const text = pattern.exec(rest)?.[0] ?? '';
    rest = rest.slice(text.length);
    return text;
  };
  const until = (delimiter: string) => {
    const tokens: string[] = [];
    for (let token; (token = take(/^\\?[^]/)) !== delimiter; ) {
      if (token === '') throw new CommandError(`unmatched '${delimiter}'`);
      tokens.push({ [`\\${delimiter}`]: delimiter, '\\n': '\n', '\\t': '\t', '\\r': '\r' }[token] ?? token);
    }
    return tokens;
  };
  const untilEndOfRegex = (delimiter: string) => {
    let pattern = until(delimiter).join('');
    // A delimiter between brackets is an ordinary character.
    while (pattern.length < 1024 && /(?<!\\)\[[^\]]*$/.test(pattern)) pattern += delimiter + until(delimiter).join('');
    if (pattern === '') throw new NotSimulated('an empty pattern of sed');
    return pattern;
  };
  const address = async (): Promise<Address> => {
    if (take(/^\//)) return compileRegex(task, untilEndOfRegex('/'), { isExtended });
    return take(/^\$/) ? '$' : Number(take(/^[1-9]\d*/)) || undefined;
  };
  checkSize(script.length, 64 * 1024);
  task.hold(32 * script.length);
  const rules: Rule[] = [];
  for (take(/^[\s;]*/); rest !== ''; take(/^[\s;]*/)) {
    const from = await address();
    const to = take(/^,/) ? await address() : undefined;
    const isNegated = take(/^ *!? */).includes('!');
    let action: Rule['action'] = take(/^[spdq]/);
    if (action === 's') {
      const delimiter = take(/^./) || '/';
      const pattern = untilEndOfRegex(delimiter);
      const replacement = until(delimiter);
      const flags = take(/^[gpiI\d]*/);
      const search = await compileRegex(task, pattern, { isExtended, ignoresCase: /i/i.test(flags) });
      action = { search, replacement, flags };
    }
    if (!action || !/^ *([;\n]|$)/.test(rest)) throw new NotSimulated(`the script '${script}' of sed`);
    rules.push({ from, to, isNegated, action });
  }
  return rules;
}

async function edit(task: Task, rules: Rule[], names: string[], output: OpenFile, isQuiet: boolean): Promise<void> {
  let number = 0;
  let fileNumber = 0;
  let missingNewline = '';
  for await (const [file] of inputs(task, names)) {
    const isLastFile = ++fileNumber >= names.length;
    // Reading ahead only for the address $ keeps `tail -f | sed` from lagging by one line.
    const isLastLine = async () => isLastFile && (file.unread = ((await task.read(file)) ?? '') + file.unread) === '';
    for (let line; (line = await readLine(task, file)) !== undefined; ) {
      number++;
      let text = line.replace('\n', '');
      let ending = '';
      const newline = line.slice(text.length);
      const print = async () => {
        await task.write(output, missingNewline + text + newline);
        missingNewline = newline ? '' : '\n';
      };
      const matches = async (address: Address) =>
        typeof address === 'function'
          ? !!(await address(text))
          : address === '$'
            ? isLastLine()
            : (address ?? number) === number;
      for (const rule of rules) {
        await task.work(16);
        const { from, to, action, isInRange } = rule;
        const isSelected = isInRange || (await matches(from));
        if (isSelected && to)
          rule.isInRange = typeof to === 'number' ? number < to : !isInRange || !(await matches(to));
        if (isSelected === rule.isNegated) continue;
        if (typeof action !== 'string') {
          const changed = await substitute(task, action, text);
          text = changed ?? text;
          if (changed !== undefined && action.flags.includes('p')) await print();
        } else if (action === 'p') await print();
        else ending = action;
        if (ending) break;
      }
      if (!isQuiet && ending !== 'd') await print();
      if (ending === 'q') return;
    }
  }
}

/** Returns undefined if nothing was replaced. */
async function substitute(task: Task, { search, replacement, flags }: Substitution, text: string) {
  const first = Number(/[1-9]\d*/.exec(flags)?.[0] ?? 1);
  let result = '';
  let end = 0;
  let count = 0;
  for (let match, from = 0; (count < first || flags.includes('g')) && (match = await search(text, from)); ) {
    from = Math.max(match.end, match.start + 1);
    if (count > 0 && match.end === end) continue;
    result += text.slice(end, match.start);
    end = match.end;
    await task.work(replacement.length);
    for (const token of ++count < first ? ['&'] : replacement) {
      result += /^(&|\\\d)$/.test(token) ? (match.groups[Number(token.slice(1))] ?? '') : token.at(-1);
      checkSize(result.length + text.length - end);
    }
  }
  return count < first ? undefined : result + text.slice(end);
}
