import { objectPath, type ObjectRef } from '../client/resource.ts';
import { stream } from '../client/stream.ts';
import { showToast } from '../state/toasts.ts';

/** Time for the browser to begin saving the file. */
const keepMs = 60_000;

/** Saves the whole log of a container as a file. A plain link cannot do this, because it has no session key. */
export async function downloadLog(
  pod: ObjectRef,
  query: { readonly container: string; readonly previous: boolean; readonly timestamps: boolean },
): Promise<void> {
  try {
    const parts = await Array.fromAsync(
      stream(objectPath(pod, 'log'), { query, signal: new AbortController().signal }),
    );
    const link = document.createElement('a');
    link.href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
    link.download = `${pod.name}-${query.container}.log`;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), keepMs);
  } catch (error) {
    showToast(`The log was not downloaded: ${(error as Error).message}`, { isError: true });
  }
}
