import { leases, type Lease } from '@wherry/api';
import type { Clock } from '../clock.ts';
import { Informer } from '../informer/informer.ts';
import type { RestClient } from '../rest/rest-client.ts';

/** After a `gap`, events may be missing. */
type News = 'change' | 'gap';

/** Wakes a candidate when its Lease changes. A watch can be behind, so no write may rely on it. */
export class LeaseWatch {
  readonly #informer: Informer<Lease>;
  #news: News | undefined;
  #wake: (() => void) | undefined;

  constructor(
    client: RestClient,
    { namespace, name }: { readonly namespace: string; readonly name: string },
    onError: ((error: unknown) => void) | undefined,
  ) {
    this.#informer = new Informer(client, leases, {
      namespace,
      fieldSelector: `metadata.name=${name}`,
      onError: (error) => {
        onError?.(error);
        this.#report('gap');
      },
    });
    const onChange = (): void => this.#report('change');
    this.#informer.addHandler({
      onAdd: onChange,
      onUpdate: onChange,
      onDelete: onChange,
      onRelist: () => this.#report('gap'),
    });
  }

  get lease(): Lease | undefined {
    return this.#informer.store.list()[0];
  }

  get isWatching(): boolean {
    return this.#informer.state === 'watching';
  }

  run(signal: AbortSignal): Promise<void> {
    return this.#informer.run(signal);
  }

  /** Waits for news since the last call. Returns undefined after the timeout, or when the signal aborts. */
  async next(clock: Clock, timeoutMs: number, signal: AbortSignal): Promise<News | undefined> {
    if (this.#news === undefined && !signal.aborted) {
      const woken = Promise.withResolvers<void>();
      const wake = (): void => woken.resolve();
      const timer = clock.after(Math.ceil(timeoutMs), wake);
      signal.addEventListener('abort', wake);
      this.#wake = wake;
      await woken.promise;
      timer.cancel();
      signal.removeEventListener('abort', wake);
    }
    const news = this.#news;
    this.#news = undefined;
    return news;
  }

  #report(news: News): void {
    if (this.#news !== 'gap') this.#news = news;
    this.#wake?.();
  }
}
