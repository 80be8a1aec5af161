import type { Container } from '@wherry/api';
import { EnvError } from '../env/container-env.ts';
import { expandVariables, processBudget } from '../env/expand.ts';
import { specHash } from '../pod/state/pod-properties.ts';
import type { ContainerConfig } from './container-config.ts';
import { containerLabels } from './labels.ts';

type Env = ReadonlyMap<string, string>;
const reasons = ['executable file not found in $PATH', 'no such file or directory', 'permission denied'];

/**
 * Returns the command and the arguments of a container, with the values of variables.
 * @throws {EnvError} for a variable that the runtime would refuse with a message that quotes it
 */
export function expandProcess({ command, args }: Container, env: Env): Pick<Container, 'command' | 'args'> {
  for (const [name, value] of env) {
    if (value.includes('\0'))
      throw new EnvError(`invalid environment variable "${name}": the value contains a nul byte`);
  }
  const budget = processBudget('the command and arguments');
  const expandAll = (list: readonly string[] | undefined) => list?.map((text) => expandVariables(text, env, budget));
  return { command: expandAll(command), args: expandAll(args) };
}

/** Creates the labels from which the kubelet later reads the state of a container. */
export function stateLabels(
  config: Pick<ContainerConfig, 'container' | 'sandboxId' | 'attempt' | 'round' | 'deviceIds' | 'env' | 'messageFile'>,
): Record<string, string> {
  const { container, round, env } = config;
  const budget = processBudget('the command and arguments');
  // The first word as it is written in the spec, if it refers to a variable.
  const ifVariable = (word = ''): string =>
    expandVariables(word, env, budget) === expandVariables(word, new Map(), budget) ? '' : word;
  return {
    [containerLabels.containerName]: container.name,
    [containerLabels.sandboxId]: config.sandboxId,
    [containerLabels.restartCount]: String(config.attempt),
    ...(round === undefined ? {} : { [containerLabels.round]: String(round) }),
    // The label is never left out, because Docker would then copy it from the image.
    [containerLabels.deviceIds]: config.deviceIds ?? '',
    [containerLabels.hash]: specHash(container),
    [containerLabels.image]: container.image ?? '',
    [containerLabels.firstOfCommand]: ifVariable(container.command?.[0]),
    [containerLabels.firstOfArgs]: ifVariable(container.args?.[0]),
    [containerLabels.messageFile]: config.messageFile,
    [containerLabels.messagePolicy]: container.terminationMessagePolicy ?? 'File',
  };
}

/**
 * Returns the message about a container that could not be started. Runtimes quote the name of a program that they
 * cannot run. If variables were replaced in that name, it can contain the value of a Secret, so the message names the
 * program as the spec does.
 * @param hasEntrypoint whether the arguments follow a command, of the container or of its image
 */
export function startErrorMessage(
  message: string,
  labels: Readonly<Record<string, string>>,
  hasEntrypoint: boolean,
): string {
  const program = labels[containerLabels.firstOfCommand] || (hasEntrypoint ? '' : labels[containerLabels.firstOfArgs]);
  const at = message.search(/exec: \\*"/);
  if (!program || at === -1) return message;
  const reason = reasons.find((known) => message.includes(known)) ?? 'cannot run this program';
  return `${message.slice(0, at)}exec: "${program}": ${reason}`;
}
