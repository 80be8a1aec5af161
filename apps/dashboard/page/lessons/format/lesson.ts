import type { KubeObject } from '../../client/resource.ts';
import type { App } from '../../picture/source/sandbox.ts';
import type { CheckExpression } from './expression.ts';

/** A lesson, as docs/lessons.md describes its file. In its texts and commands, $NAMESPACE and $IMAGE are replaced. */
export interface Lesson {
  /** The name of the file without its extension, or `foreignId`. */
  readonly id: string;
  readonly title: string;
  /** The heading under which the list has the lesson, such as Networking. */
  readonly topic?: string | undefined;
  /** Usually Beginner, Intermediate or Advanced. */
  readonly level?: string | undefined;
  /** The words that people with this problem search for, such as CrashLoopBackOff. */
  readonly keywords: readonly string[];
  readonly needs: readonly Need[];
  /** The view in which the picture starts. */
  readonly picture: 'cluster' | 'application';
  readonly introduction: readonly Content[];
  /** The namespaced objects with which the lesson starts, in the order of their creation. */
  readonly setUp: readonly SetUpEntry[];
  /** At least one. */
  readonly steps: readonly Step[];
}

export const allNeeds = ['namespace', 'storage', 'simulation'] as const;
/** A namespace of its own, a default StorageClass, or the simulated cluster of `wherry play` and the playground. */
export type Need = (typeof allNeeds)[number];

export type SetUpEntry = { readonly line: number } & ({ readonly object: KubeObject } | { readonly app: App });

export interface Step {
  readonly line: number;
  readonly title: string;
  readonly text: readonly Content[];
  readonly hints: readonly (readonly Content[])[];
  /** Its commands make the check pass. It is shown when the user asks for it, and when the check has passed. */
  readonly solution: readonly Content[];
  /** The step is done when all of these hold at the same time. */
  readonly check: readonly Condition[];
}

export type Condition = { readonly line: number; readonly label: readonly Content[] } & (
  | { readonly expression: CheckExpression }
  | { readonly request: RequestCheck }
);

/** A GET request to a Service or an Ingress of the lesson. */
export interface RequestCheck {
  readonly url: URL;
  /** A text that the response must contain. */
  readonly contains: string;
}

/** Formatted text. It has no HTML and no attributes of the author's choice, so it cannot run or load anything. */
export type Content =
  | string
  | { readonly type: 'element'; readonly tag: string; readonly children: readonly Content[] }
  | { readonly type: 'link'; readonly url: string; readonly children: readonly Content[] }
  /** A link to a file of Wherry's sources. */
  | { readonly type: 'source'; readonly path: string; readonly children: readonly Content[] }
  | Code;

/** A block of code. With one of `shellLanguages`, it is a command. */
export interface Code {
  readonly type: 'code';
  readonly language: string;
  readonly text: string;
  /** The line of the file with the first line of the text. */
  readonly line: number;
}

/** The ID of the one lesson that came from a file or a link. */
export const foreignId = 'extra';

/** A mistake in the file of a lesson. */
export class LessonError extends Error {
  constructor(line: number, problem: string) {
    super(`Line ${line}: ${problem}`);
  }
}

const shellLanguages = ['sh', 'bash', 'shell'];

export function isCommand({ language }: Code): boolean {
  return shellLanguages.includes(language);
}

/** Returns the commands of a text, also those in lists and quotations. */
export function commandsOf(content: readonly Content[]): Code[] {
  return content.flatMap((part) => {
    if (typeof part === 'string') return [];
    if (part.type === 'code') return isCommand(part) ? [part] : [];
    return commandsOf(part.children);
  });
}

/** Whether a terminal would run a command as the page shows it. Control characters are keys that edit the line. */
export function isTypable(command: string): boolean {
  return !/[\p{Control}\p{Bidi_Control}]/u.test(command.replaceAll('\n', ''));
}

export function plainTextOf(content: readonly Content[]): string {
  return content
    .map((part) => {
      if (typeof part === 'string') return part;
      return part.type === 'code' ? part.text : plainTextOf(part.children);
    })
    .join('');
}

export function element(tag: string, ...children: Content[]): Content {
  return { type: 'element', tag, children };
}
