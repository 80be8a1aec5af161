import type { Committed, SnapshotMetadata, StateMachine } from '@wherry/raft';
import type { Disk, DataDirectory } from '@wherry/raft/disk';
import type { RegisterInput, RegisterOutput } from '../../harness/store/register-model.ts';

/** A write in the log. Its `id` is unique, so that a write that is proposed twice has an effect only once. */
export interface RegisterCommand {
  id: number;
  key: string;
  input: RegisterInput;
}

interface State {
  metadata: SnapshotMetadata;
  registers: [key: string, value: string | undefined][];
  applied: number[];
}

/** A minimal state machine with a few registers. It passes all applied entries to `onApply` for comparison. */
export class RegisterMachine implements StateMachine {
  metadata: SnapshotMetadata;
  readonly answers = new Map<number, (output: RegisterOutput) => void>();
  #registers: Map<string, string | undefined>;
  #applied: Set<number>;
  readonly #dataDirectory: DataDirectory;
  readonly #onApply: (committed: Committed) => void;
  #received: { disk: Disk; state: State } | undefined;
  /** The position of the state in memory. `metadata` is the position when the state was opened. */
  #now: SnapshotMetadata;

  constructor(dataDirectory: DataDirectory, founders: number[], onApply: (committed: Committed) => void) {
    const found = dataDirectory.state.getSync('state');
    const state: State = found
      ? (JSON.parse(found.toString()) as State)
      : {
          metadata: { index: 0, term: 0, timeMs: 0, configuration: { voters: founders, learners: [] } },
          registers: [],
          applied: [],
        };
    this.metadata = state.metadata;
    this.#now = state.metadata;
    this.#registers = new Map(state.registers);
    this.#applied = new Set(state.applied);
    this.#dataDirectory = dataDirectory;
    this.#onApply = onApply;
  }

  get appliedIndex(): number {
    return this.#now.index;
  }

  value(key: string): string | undefined {
    return this.#registers.get(key);
  }

  apply(committed: Committed[]): void {
    for (const one of committed) {
      this.#onApply(one);
      const { entry, configuration } = one;
      if (entry.index !== this.#now.index + 1) throw new Error(`entry ${entry.index} comes after ${this.#now.index}`);
      this.#now = { index: entry.index, term: entry.term, timeMs: entry.timeMs, configuration };
      if (entry.type !== 'normal' || entry.data.length === 0) continue;
      const command = JSON.parse(Buffer.from(entry.data).toString()) as RegisterCommand;
      const output = this.#change(command);
      this.answers.get(command.id)?.(output);
    }
  }

  #change({ id, key, input }: RegisterCommand): RegisterOutput {
    if (this.#applied.has(id) || input.type === 'read') return { ok: true };
    this.#applied.add(id);
    if (input.type === 'swap' && this.#registers.get(key) !== input.from) return { ok: false };
    this.#registers.set(key, input.type === 'swap' ? input.to : input.value);
    return { ok: true };
  }

  #state(): State {
    return { metadata: this.#now, registers: [...this.#registers], applied: [...this.#applied] };
  }

  async flush(): Promise<number> {
    const state = this.#state();
    await this.#dataDirectory.state.batch([put(state)], { sync: true });
    return state.metadata.index;
  }

  async snapshot(): Promise<{ metadata: SnapshotMetadata; chunks: AsyncIterable<Uint8Array>; close(): Promise<void> }> {
    const state = this.#state();
    const bytes = Buffer.from(JSON.stringify(state));
    async function* chunks(): AsyncIterable<Uint8Array> {
      const size = Math.ceil(bytes.length / 3);
      for (let from = 0; from < bytes.length; from += size) yield bytes.subarray(from, from + size);
    }
    return { metadata: state.metadata, chunks: chunks(), close: () => Promise.resolve() };
  }

  async receive(metadata: SnapshotMetadata, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const parts: Uint8Array[] = [];
    for await (const chunk of chunks) parts.push(chunk);
    const state = JSON.parse(Buffer.concat(parts).toString()) as State;
    if (state.metadata.index !== metadata.index) throw new Error('the snapshot differs from its announcement');
    const disk = await this.#dataDirectory.newState();
    await disk.batch([put(state)], { sync: true });
    this.#received = { disk, state };
  }

  async install(metadata: SnapshotMetadata): Promise<void> {
    const received = this.#received;
    if (received?.state.metadata.index !== metadata.index) throw new Error('no such snapshot was received');
    this.#received = undefined;
    await this.#dataDirectory.replaceState(received.disk);
    this.#now = received.state.metadata;
    this.#registers = new Map(received.state.registers);
    this.#applied = new Set(received.state.applied);
  }
}

function put(state: State): { type: 'put'; key: string; value: Buffer } {
  return { type: 'put', key: 'state', value: Buffer.from(JSON.stringify(state)) };
}
