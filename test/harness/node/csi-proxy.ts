import { GrpcClient, GrpcError, GrpcServer, type Handlers, type Methods, type Service } from '@wherry/grpc';
import type { VolumeCapability } from '@wherry/grpc/kubelet-plugins/csi';

type StringMap = Readonly<Record<string, string>>;

/** The fields of all requests that tests look at. */
export interface Request {
  readonly name?: string;
  readonly volumeId?: string;
  readonly nodeId?: string;
  readonly stagingTargetPath?: string;
  readonly targetPath?: string;
  readonly volumePath?: string;
  readonly readonly?: boolean;
  readonly volumeCapability?: VolumeCapability | null;
  readonly capacityRange?: { readonly requiredBytes: number } | null;
  readonly publishContext?: StringMap;
  readonly volumeContext?: StringMap;
  readonly secrets?: StringMap;
}

export interface Call {
  /** The name of a node, or `controller`. */
  readonly place: string;
  readonly method: string;
  readonly volumeId: string | undefined;
  readonly request: Request;
  readonly atMs: number;
  /** Whether the caller has been sent a response without an error. */
  hasSucceeded: boolean;
}

/** Handles a call instead of the driver. `forward` passes it on to the driver, or a changed request. */
export type Interceptor = (call: Call, forward: (request?: Request) => Promise<object>) => Promise<object>;

/** Stands between drivers and their callers. It records all calls, and lets tests change their course. */
export class Proxy implements Disposable {
  readonly calls: Call[] = [];
  readonly #rules = new Set<{ matches(call: Call): boolean; handle: Interceptor }>();
  readonly #parts = new DisposableStack();
  readonly #observe: (call: Call) => void;

  /** @param observe is called when a call arrives */
  constructor(observe: (call: Call) => void) {
    this.#observe = observe;
  }

  async serve(place: string, services: readonly Service[], socket: string, driverSocket: string): Promise<void> {
    const server = this.#parts.use(new GrpcServer());
    for (const service of services) {
      const driver = this.#parts.use(new GrpcClient(`unix://${driverSocket}`, service, 120_000));
      const handler = (method: string) => (request: Request) => {
        const volumeId = request.volumeId ?? request.name;
        const call = { place, method, volumeId, request, atMs: performance.now(), hasSucceeded: false };
        return this.#handle(call, (sent = request) => driver.call(method, sent) as Promise<object>);
      };
      const handlers = Object.keys(service.methods).map((method) => [method, handler(method)]);
      server.add(service, Object.fromEntries(handlers) as Handlers<Methods>);
    }
    await server.listen(socket);
  }

  /** Intercepts calls until the result is disposed of. */
  intercept(matches: (call: Call) => boolean, handle: Interceptor): Disposable {
    const rule = { matches, handle };
    this.#rules.add(rule);
    return { [Symbol.dispose]: () => void this.#rules.delete(rule) };
  }

  /** Answers the calls of a method for a volume with an error. */
  fail(method: string, volumeId: string, detail: string): Disposable {
    return this.intercept(
      (call) => call.method === method && call.volumeId === volumeId,
      () => Promise.reject(new GrpcError('Internal', detail)),
    );
  }

  callsOf(volumeId: string, method?: string): Call[] {
    return this.calls.filter((call) => call.volumeId === volumeId && (method ?? call.method) === call.method);
  }

  [Symbol.dispose](): void {
    this.#parts.dispose();
  }

  async #handle(call: Call, forward: Parameters<Interceptor>[1]): Promise<object> {
    this.calls.push(call);
    this.#observe(call);
    const rule = this.#rules.values().find((one) => one.matches(call));
    const response = await (rule ? rule.handle(call, forward) : forward());
    call.hasSucceeded = true;
    return response;
  }
}
