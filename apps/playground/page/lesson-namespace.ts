import { cluster, warn } from './cluster.ts';
import { storage } from './storage.ts';

/** The namespace that a lesson has given the terminal, and the one before it. Both outlast a reload. */
const enteredKey = 'terminal-namespace';
const previousKey = 'terminal-previous-namespace';

/** Makes a namespace the default of kubectl in the terminal. Without a namespace, it restores the one before. */
export async function setNamespace(namespace: string | undefined): Promise<void> {
  const entered = storage.getItem(enteredKey) ?? undefined;
  if (entered === namespace) return;
  try {
    storage.removeItem(enteredKey);
    if (entered !== undefined) await leave(entered);
    if (namespace === undefined) return;
    storage.setItem(enteredKey, namespace);
    const previous = await cluster.enterNamespace(namespace);
    storage.setItem(previousKey, previous === namespace ? 'default' : previous);
  } catch (error) {
    warn(`The namespace of the terminal was not changed: ${(error as Error).message}`);
  }
}

/** Takes the terminal out of the namespace of an unfinished lesson, which does not enter it again. */
export async function restorePreviousNamespace(): Promise<void> {
  const entered = storage.getItem(enteredKey);
  if (entered !== null) await leave(entered);
}

function leave(entered: string): Promise<void> {
  return cluster.leaveNamespace(entered, storage.getItem(previousKey) ?? 'default');
}
