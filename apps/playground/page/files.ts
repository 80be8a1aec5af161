import { showToast } from '@wherry/dashboard/page/state/toasts.ts';
import { cluster, warn } from './cluster.ts';

const maxFileBytes = 4 << 20;

/** Copies the files that the user drops on a window into the home folder of the terminal. */
export function acceptDrops(target: Window): void {
  target.addEventListener('dragover', (event) => {
    if (filesOf(event)) event.preventDefault();
  });
  target.addEventListener('drop', (event) => {
    const files = filesOf(event);
    if (!files) return;
    event.preventDefault();
    void addFiles([...files]);
  });
}

export function chooseFiles(): void {
  const input = Object.assign(document.createElement('input'), { type: 'file', multiple: true });
  input.addEventListener('change', () => {
    if (input.files) void addFiles([...input.files]);
  });
  input.click();
}

/** Returns undefined if the user drags something else, or if another handler has taken the event. */
function filesOf({ defaultPrevented, dataTransfer }: DragEvent): FileList | undefined {
  if (defaultPrevented || !dataTransfer?.types.includes('Files')) return undefined;
  return dataTransfer.files;
}

async function addFiles(files: readonly File[]): Promise<void> {
  for (const file of files) {
    try {
      if (file.size > maxFileBytes) throw new Error(`it is larger than ${maxFileBytes >> 20} MiB`);
      await cluster.addFile(file.name, await file.bytes());
      showToast(`The terminal has the file ~/${file.name}`);
    } catch (error) {
      warn(`${file.name} was not added: ${(error as Error).message}`);
    }
  }
}
