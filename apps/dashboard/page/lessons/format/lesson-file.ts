const maxBytes = 128 << 10;

/** Returns the text of a lesson's file, which is UTF-8, or UTF-16 with a byte order mark. */
export async function readLessonFile(file: Blob): Promise<string> {
  checkSize(file.size);
  const bytes = new Uint8Array(await file.arrayBuffer());
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch (cause) {
    throw new Error('The file is not a text in UTF-8. Save it with this encoding.', { cause });
  }
}

export function checkSize(bytes: number): void {
  if (bytes > maxBytes) throw new Error(`A lesson has at most ${maxBytes >> 10} KiB.`);
}

function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}
