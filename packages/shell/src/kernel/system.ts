import type { FileSystem } from './file-system.ts';
import type { Space } from './limits.ts';
import type { Input, Output, Socket } from './streams.ts';

/** Everything that the processes of a Machine can reach. The host implements this interface. */
export interface System {
  readonly hostname: string;
  readonly files: FileSystem;
  readonly network: Network;
  readonly clock: { epochMs(): number; after(delayMs: number, callback: () => void): { cancel(): void } };
  /** The budget for processes, variables, pipes and captured output. A process returns its share when it ends. */
  readonly memory: Space;
  /** Further programs by base name, in any folder. They come before files and the commands of this package. */
  readonly programs: ReadonlyMap<string, Program>;
  /** Returns whether the real image has a program. If not, the program is "not found", even if this package has it. */
  hasCommand(name: string): boolean;
  /** Programs that `hasCommand` accepts only so that their use is reported. `which` and `command -v` fail for them. */
  readonly absentCommands?: readonly string[];
  /** Whether the real image may have a script at a path where the simulation has no file. */
  mayHaveScript?(path: string): boolean;
  /** Whether the features in commands/extras.ts are reported as not simulated. */
  readonly withoutExtras?: boolean;
  /** Returns a line that `ls` prints to standard error, if the real folder may have more files. */
  noteForFolder?(path: string): string | undefined;
  /** Returns a file in /proc or /sys, if it is simulated. The files of each process are asked for as /proc/self. */
  readKernelFile?(path: string): string | undefined;
}

/** With 'dropped', a command waits for its time limit. With 'outside', it calls `onNotSimulated` and fails at once. */
export type NetworkFailure = 'refused' | 'dropped' | 'outside';

export interface Network {
  readonly addresses: readonly string[];
  /** Asks one question for one full name. The commands apply /etc/hosts and /etc/resolv.conf themselves. */
  query(server: string, name: string, type: DnsType): DnsResponse | NetworkFailure;
  /** Called once for a host that a client could not resolve, unless the name is one outside the cluster. */
  reportUnresolved?(server: string, name: string): void;
  /**
   * Returns 'unknown' if the program at the other end is not simulated.
   * @param dnsName the name for which DNS has returned the address
   */
  connect(address: string, port: number, dnsName?: string): Socket | NetworkFailure | 'unknown';
  /** Returns whether a port stands for an HTTPS server. It has no TLS, so only `curl -k` may use it as one. */
  servesHttps?(port: number): boolean;
  ping(address: string): 'answered' | NetworkFailure;
  /** The address '' is all addresses. Returns a function that closes the port, or undefined if the port is in use. */
  listen(address: string, port: number, accept: (socket: Socket, from: string) => void): (() => void) | undefined;
}

export type DnsType = 'A' | 'AAAA' | 'PTR' | 'SRV' | 'CNAME' | 'TXT';
export type DnsResponse = { code: 'NOERROR' | 'NXDOMAIN' | 'SERVFAIL'; answers: readonly DnsRecord[] };
/** `data` is written as in a zone file, without the final dot. */
export type DnsRecord = { name: string; type: string; ttl: number; data: string };

/** A program of the host. The result is its exit code. */
export type Program = (process: Process) => Promise<number>;

/** After the end of the process, the asynchronous methods reject, which unwinds the program. */
export interface Process {
  /** The arguments after the name. */
  readonly args: readonly string[];
  readonly env: ReadonlyMap<string, string>;
  readonly cwd: string;
  readonly stdin: Input;
  /** Aborts when the process has ended or was killed. */
  readonly signal: AbortSignal;
  /** Returns a standard stream. A process that makes a terminal raw must undo this before it ends. */
  file(number: 0 | 1): { readonly isTerminal?: boolean; isRaw?: boolean };
  print(bytes: string): Promise<void>;
  printError(bytes: string): Promise<void>;
  /** `Infinity` waits without a timer. */
  sleep(ms: number): Promise<void>;
  /** Installs a handler, as `trap` does. */
  onSignal(name: 'TERM' | 'INT' | 'HUP' | 'QUIT', handler: () => void): void;
  notSimulated(what: string): void;
}

export interface SpawnOptions {
  readonly command: readonly string[];
  readonly env: ReadonlyMap<string, string>;
  readonly cwd: string;
  /** The standard input. Default: an empty one. */
  readonly stdin?: Input | undefined;
  readonly stdout: Output;
  readonly stderr: Output;
  /** Adds a terminal: echo, line editing, history, Ctrl-C, Ctrl-D and a prompt. All output then goes to `stdout`. */
  readonly tty?: boolean | undefined;
  /** Returns the width of the terminal, which is needed to edit a line that fills several rows. */
  readonly columns?: (() => number | undefined) | undefined;
  /** Returns the height of the terminal, for `less`. */
  readonly rows?: (() => number | undefined) | undefined;
  /** Returns the possible last words of a line, for the Tab key. Both are text, not bytes. */
  readonly complete?: ((line: string, cwd: string) => Promise<readonly string[]>) | undefined;
  /** Process 1 ignores signals without a handler, except KILL from the host. Its end kills all other processes. */
  readonly isInit?: boolean | undefined;
  /** Awaited for each command and each 4 KiB of work. Only this function lets the event loop run in a busy script. */
  step(): Promise<void> | undefined;
  /**
   * Reports a missing feature, such as "the option -x of ls". The host prints the message, so that `2>/dev/null`
   * cannot hide it, and may kill the process in this call. `spawn` never calls this function synchronously.
   */
  onNotSimulated(what: string, kind: 'command' | 'network'): void;
}

export interface Spawned {
  /** The exit code, or 128 plus the number of a signal. Rejects only for a bug. */
  readonly exited: Promise<number>;
  kill(signal: 'TERM' | 'KILL' | 'INT' | 'HUP' | 'QUIT'): void;
  /** Kills the process and its descendants, including those that outlived it. */
  killTree(): void;
}
