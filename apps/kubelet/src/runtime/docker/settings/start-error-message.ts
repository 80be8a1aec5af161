import type { Container } from '@wherry/api';
import type { ContainerInspectInfo } from 'dockerode';
import { expandVariables, processBudget } from '../../../env/expand.ts';
import { containerLabels } from './labels.ts';

const reasons = ['executable file not found in $PATH', 'no such file or directory', 'permission denied'];

/**
 * Creates the labels with the first words of a container's command and arguments, as they are written in the spec. A
 * label is empty if its word refers to no variable.
 */
export function programLabels({ command, args }: Container, env: ReadonlyMap<string, string>): Record<string, string> {
  const budget = processBudget('the command and arguments');
  const ifVariable = (word = ''): string =>
    expandVariables(word, env, budget) === expandVariables(word, new Map(), budget) ? '' : word;
  return {
    [containerLabels.firstOfCommand]: ifVariable(command?.[0]),
    [containerLabels.firstOfArgs]: ifVariable(args?.[0]),
  };
}

/**
 * Returns Docker's message about a container that could not be started, or ''. Docker quotes the name of a program that
 * it cannot run. If variables were replaced in that name, it can contain the value of a Secret, so the message names
 * the program as the spec does.
 */
export function startErrorMessage({ State: state, Config: config }: ContainerInspectInfo): string {
  const message = (state as { Error?: string }).Error ?? '';
  const label = config.Entrypoint?.length ? containerLabels.firstOfCommand : containerLabels.firstOfArgs;
  const program = config.Labels?.[label] ?? '';
  const at = message.search(/exec: \\*"/);
  if (program === '' || at === -1) return message;
  const reason = reasons.find((known) => message.includes(known)) ?? 'cannot run this program';
  return `${message.slice(0, at)}exec: "${program}": ${reason}`;
}
