export interface PemBlock {
  /** The type of the block, such as `CERTIFICATE`. */
  readonly label: string;
  readonly hasHeaders: boolean;
  /** The content, without white space. */
  readonly base64: string;
}

/** Returns the blocks of a PEM text. As in Go, malformed blocks and text between blocks are skipped. */
export function decodePem(text: string): PemBlock[] {
  const blocks: PemBlock[] = [];
  let open: { label: string; hasHeaders: boolean; base64: string } | undefined;
  for (const line of text.split('\n')) {
    const [, boundary, label = ''] = /^-----(BEGIN|END) (.*)-----[ \t\r]*$/.exec(line) ?? [];
    if (boundary === 'BEGIN') open = { label, hasHeaders: false, base64: '' };
    else if (open === undefined) continue;
    else if (boundary === 'END') {
      if (label === open.label && isBase64(open.base64)) blocks.push(open);
      open = undefined;
    } else if (open.base64 === '' && line.includes(':')) open.hasHeaders = true;
    else open.base64 += line.replaceAll(/[ \t\r]/g, '');
  }
  return blocks;
}

function isBase64(text: string): boolean {
  return text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text);
}
