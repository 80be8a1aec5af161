import { backupHookKeysOf, backupHooks, type Pod } from '@wherry/api';
import { humanDuration, parseDuration } from '@wherry/basics';

export interface BackupHook {
  readonly container: string;
  readonly command: readonly string[];
  readonly timeoutMs: number;
}

export type HookPhase = 'pre' | 'post';

const defaultTimeout = '30s';
const minTimeoutMs = 1_000;

/**
 * Reads the hooks in the annotations of a pod. The fields and their defaults are those of Velero.
 * @throws {Error} if an annotation is invalid
 */
export function parseHooks(pod: Pod): Record<HookPhase, BackupHook | undefined> {
  const known = [...Object.values(keysOf('pre')), ...Object.values(keysOf('post'))];
  const unknown = backupHookKeysOf(pod).find((key) => !known.includes(key));
  if (unknown !== undefined) throw new Error(`the annotation ${unknown} is not supported`);
  return { pre: parseHook(pod, 'pre'), post: parseHook(pod, 'post') };
}

function keysOf(phase: HookPhase): Record<'command' | 'container' | 'timeout', string> {
  const prefix = `${phase}.${backupHooks.annotationDomain}`;
  return { command: `${prefix}command`, container: `${prefix}container`, timeout: `${prefix}timeout` };
}

function parseHook({ metadata: { annotations = {} }, spec }: Pod, phase: HookPhase): BackupHook | undefined {
  const keys = keysOf(phase);
  if (Object.values(keys).every((key) => annotations[key] === undefined)) return undefined;
  const command = parseCommand(annotations[keys.command]?.trim() ?? '');
  if (command === undefined)
    throw new Error(`the annotation ${keys.command} must be one program, or a JSON list such as ["sh", "-c", "sync"]`);
  const names = [...spec.containers, ...(spec.initContainers ?? [])].map(({ name }) => name);
  const container = annotations[keys.container] ?? names[0] ?? '';
  if (!names.includes(container)) throw new Error(`the annotation ${keys.container} names no container of the pod`);
  const timeoutMs = parseDuration(annotations[keys.timeout] ?? defaultTimeout) ?? 0;
  if (timeoutMs < minTimeoutMs || timeoutMs > backupHooks.maxTimeoutMs) {
    const range = `${humanDuration(minTimeoutMs)} to ${humanDuration(backupHooks.maxTimeoutMs)}`;
    throw new Error(`the annotation ${keys.timeout} must be a duration from ${range}`);
  }
  return { container, command, timeoutMs };
}

function parseCommand(text: string): string[] | undefined {
  if (!text.startsWith('[')) return /^\S+$/.test(text) ? [text] : undefined;
  try {
    const words = JSON.parse(text) as unknown[];
    return words[0] && words.every((word) => typeof word === 'string') ? words : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
