import type { ContainerRuntime, ListedContainer, RuntimeStatus } from './container-runtime.ts';

export type RuntimeReader = Pick<ContainerRuntime, 'list' | 'status'>;

/** Inspects the sandboxes and containers of this kubelet, for decisions that cannot wait for the container cache. */
export async function* inspectAll(
  runtime: RuntimeReader,
  isWanted: (one: ListedContainer) => boolean = () => true,
): AsyncGenerator<RuntimeStatus> {
  for (const { id } of (await runtime.list()).filter(isWanted)) {
    const status = await runtime.status(id);
    if (status !== undefined) yield status;
  }
}
