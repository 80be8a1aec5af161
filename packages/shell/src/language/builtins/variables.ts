import { Options } from '../../commands/options.ts';
import { splitOnce } from '../../kernel/bytes.ts';
import { FatalError } from '../../kernel/errors.ts';
import { ascending } from '../../values/operators.ts';
import { arithmetic } from '../arithmetic.ts';
import type { Shell, Variable } from '../shell.ts';
import { isName, parseNumber, quote } from '../syntax.ts';
import { applyFlags } from './flags.ts';

/** `export NAME[=VALUE]...` and `readonly NAME[=VALUE]...`. Without names, they list the marked variables. */
export async function markVariables(shell: Shell, args: string[], command: 'export' | 'readonly'): Promise<void> {
  const { operands } = new Options({ name: command, args }, '+ p');
  const attribute = command === 'export' ? 'isExported' : 'isReadOnly';
  if (operands.length === 0) return listVariables(shell, `${command} `, attribute);
  for (const operand of operands) {
    const { name, value } = parseDeclaration(operand);
    shell.set(name, value, { [attribute]: true });
  }
}

/** `local NAME[=VALUE]...` hides the values of variables until the function returns. */
export function local(shell: Shell, args: string[]): void {
  const { operands } = new Options({ name: 'local', args }, '+ p');
  const { locals } = shell;
  if (!locals) throw new FatalError('not in a function');
  for (const operand of operands) {
    const { name, value } = parseDeclaration(operand);
    if (!locals.has(name)) {
      shell.save(locals, name);
      shell.store(name, { ...shell.variables.get(name), value: undefined });
    }
    shell.set(name, value);
  }
}

/** `let EXPRESSION...` succeeds if the last expression is not 0. */
export async function letArithmetic(shell: Shell, args: string[]): Promise<number> {
  const value = await arithmetic(shell, args.join(','));
  return value !== 0n ? 0 : 1;
}

/** `set [FLAG...] [--] [ARGUMENT...]` changes the flags and the arguments. `set` alone lists all variables. */
export async function set(shell: Shell, args: string[]): Promise<void> {
  if (args.length === 0) return listVariables(shell, '');
  const rest = applyFlags(shell, 'set', args);
  if (rest.length > 0 || args.includes('--')) shell.setArgs(rest);
}

/** `unset [-f] NAME...` removes variables, or functions with -f. */
export function unset(shell: Shell, args: string[]): void {
  const options = new Options({ name: 'unset', args }, 'f v');
  for (const name of options.operands) {
    if (options.has('f')) shell.functions.delete(name);
    else if (shell.variables.get(name)?.isReadOnly) throw new FatalError(`${name}: is read only`);
    else shell.store(name, undefined);
  }
}

/** `shift [COUNT]` drops the first arguments, and fails if there are too few. */
export function shift({ context }: Shell, [countText = '1']: string[]): number {
  const count = parseNumber(countText);
  if (count > context.args.length) return 1;
  context.args = context.args.slice(count);
  return 0;
}

function parseDeclaration(operand: string): { name: string; value: string | undefined } {
  const [name, value] = splitOnce(operand, '=');
  if (!isName(name)) throw new FatalError(`${name}: bad variable name`);
  return { name, value };
}

async function listVariables(shell: Shell, prefix: string, attribute?: keyof Variable): Promise<void> {
  const byName = [...shell.variables].sort(([a], [b]) => ascending(a, b));
  for (const [name, variable] of byName) {
    if (attribute && !variable[attribute]) continue;
    const value = variable.value === undefined ? '' : `=${quote(variable.value)}`;
    await shell.task.print(`${prefix}${name}${value}\n`);
  }
}
