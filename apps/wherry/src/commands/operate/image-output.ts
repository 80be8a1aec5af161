import { alignColumns, type Io, tableLayout } from '@wherry/command-line';
import type { NodeImages } from '../../runtimes/images/image.ts';

const clearLine = '\r\x1b[2K';

/** Shows the progress of all nodes on a terminal, in one line below the results. */
export class ImageLoadProgress {
  readonly #io: Io;
  readonly #parts = new Map<string, number>();
  #shown = '';

  constructor(io: Io) {
    this.#io = io;
  }

  /** @param part share of the data that the node has received, from 0 to 1 */
  set(node: string, part: number): void {
    this.#parts.set(node, Math.floor(part * 100));
    this.#draw();
  }

  /** Removes a node from the progress line, and prints the node's result. */
  finish(node: string, result: string, stream: 'stdout' | 'stderr'): void {
    this.#parts.delete(node);
    if (this.#shown !== '') this.#io.stdout.write(clearLine);
    this.#shown = '';
    this.#io[stream].write(`${node}: ${result}\n`);
    this.#draw();
  }

  #draw(): void {
    const { stdout } = this.#io;
    if (stdout.isTTY !== true) return;
    const nodes = [...this.#parts].map(([node, percent]) => `${node} ${percent} %`).join(', ');
    const line = nodes.slice(0, (stdout.columns ?? 80) - 1);
    if (line === this.#shown) return;
    this.#shown = line;
    stdout.write(clearLine + line);
  }
}

export function formatBytes(bytes: number): string {
  if (bytes < 1e6) return `${Math.ceil(bytes / 1e3)} kB`;
  return bytes < 1e9 ? `${(bytes / 1e6).toFixed(1)} MB` : `${(bytes / 1e9).toFixed(2)} GB`;
}

/**
 * Lists each image once, with the nodes that have it. Images without a name are left out, because no pod can use them.
 */
export function formatImageTable(nodes: ReadonlyMap<string, NodeImages>): string {
  const rows = new Map<string, { readonly cells: readonly string[]; readonly nodes: string[] }>();
  for (const [node, { images }] of nodes)
    for (const { id, names, sizeBytes } of images)
      for (const name of names) {
        const cells = [name, id.replace('sha256:', '').slice(0, 12), formatBytes(sizeBytes)];
        const key = cells.join('\t');
        if (!rows.has(key)) rows.set(key, { cells, nodes: [] });
        rows.get(key)?.nodes.push(node);
      }
  const lines = rows
    .entries()
    .toArray()
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([, row]) => [...row.cells, row.nodes.toSorted().join(',')]);
  const text = [['IMAGE', 'IMAGE ID', 'SIZE', 'NODES'], ...lines].map((cells) => `${cells.join('\t')}\n`).join('');
  return alignColumns(text, tableLayout);
}
