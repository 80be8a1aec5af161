import { programPath } from '../programs.ts';
import { start } from '../run.ts';
import { eventually } from '../wait.ts';

export interface NtfyMessage {
  readonly title?: string;
  readonly message: string;
}

/** Debian's server of ntfy, on an address of the test network. It passes nothing on to other servers. */
export class Ntfy implements AsyncDisposable {
  readonly #url: string;
  readonly #server: ReturnType<typeof start>;

  private constructor(address: string) {
    this.#url = `http://${address}:8090`;
    const flags = [`--listen-http=${address}:8090`, '--visitor-request-limit-burst=1000000'];
    this.#server = start(programPath('ntfy'), ['serve', ...flags], process.env);
  }

  static async start(address: string): Promise<Ntfy> {
    const ntfy = new Ntfy(address);
    await eventually('ntfy answers', () => ntfy.read('start'));
    return ntfy;
  }

  urlOf(topic: string): string {
    return `${this.#url}/${topic}`;
  }

  /** Returns all messages of a topic, the oldest first. */
  async read(topic: string): Promise<NtfyMessage[]> {
    const response = await fetch(`${this.urlOf(topic)}/json?poll=1`);
    if (!response.ok) throw new Error(`ntfy answered ${response.status}`);
    const lines = (await response.text()).split('\n').filter(Boolean);
    return lines.map((line) => JSON.parse(line) as NtfyMessage);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.child.kill();
    await this.#server.exited;
  }
}
