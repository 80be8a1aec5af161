import type { RehearsalReport } from '@wherry/rehearsal/report';
import type { RehearsalRequest, Source } from '@wherry/rehearsal/request';

/** The functions of the worker that the page calls. */
export interface WorkerApi {
  /** Starts the cluster and the shell. @param database the name under which the browser keeps the data */
  start(database: string, page: PageApi): Promise<void>;
  /** Stops or starts one of `parts`. */
  setRunning(part: string, isRunning: boolean): Promise<void>;
  advanceClock(durationMs: number): Promise<void>;

  type(keys: string): Promise<void>;
  resize(columns: number, rows: number): void;
  /** Writes a file into the home folder. */
  addFile(name: string, content: Uint8Array): void;
  /** Sets the namespace of kubectl's current context. @returns the namespace that the context had */
  enterNamespace(namespace: string): string;
  leaveNamespace(namespace: string, previous: string): void;

  request(method: string, path: string, headers: Record<string, string>, body?: string): Promise<PlainResponse>;
  /** Opens a WebSocket of the dashboard. The page chooses its number. */
  openSocket(id: number, path: string, protocol: string): Promise<void>;
  /** Returns the next message, or undefined at the end. */
  readSocket(id: number): Promise<string | ArrayBuffer | undefined>;
  writeSocket(id: number, data: Uint8Array): void;
  closeSocket(id: number): void;

  /** Lists the objects for a rehearsal. */
  readSource(): Promise<Source>;
  /** Runs the copy of a rehearsal. Call it on a new worker, in place of `start`. */
  rehearse(request: RehearsalRequest): Promise<RehearsalReport>;
}

/** The functions of the page that the worker calls. */
export interface PageApi {
  /** Resolves when the terminal has shown the output. */
  print(bytes: Uint8Array): Promise<void>;
  /** Shows an editor until the user closes it. */
  edit(file: EditedFile, save: SaveFile): Promise<void>;
  /** Shows a link that carries the text. */
  share(text: string): Promise<void>;
  /** Reports the time by which the cluster's clock is ahead. */
  setClock(aheadMs: number): void;
  /** Reports the parts that are stopped, at the start and after each change. */
  setStopped(parts: readonly string[]): void;
  warn(message: string): void;
  /** Reports that another tab has taken the cluster over. */
  moved(): void;
}

export interface EditedFile {
  readonly name: string;
  readonly text: string;
  /** Whether the editor starts in the normal mode of vi, where keys are commands. */
  readonly isVi: boolean;
}

export type SaveFile = (text: string) => Promise<void>;

export interface PlainResponse {
  readonly status: number;
  readonly contentType: string;
  readonly text: string;
}

export const parts: readonly string[] = ['node-0', 'node-1', 'node-2', 'scheduler', 'controllers'];
