const maxTextBytes = 128 << 10;
const maxLinkLength = 32_000;
const prefix = '#yaml=';
const tooLarge = `A link carries at most ${maxTextBytes >> 10} KiB of YAML, in ${maxLinkLength.toLocaleString('en')} characters.`;
const damaged = 'The link is damaged or incomplete. Some programs cut long links, so ask for it again.';

/** Whether a fragment carries something to apply. The others name a view of the dashboard. */
export const isLink = (fragment: string): boolean => /^#[^/]/.test(fragment);

export const isExercise = (text: string): boolean => /^task:/m.test(text) && !/^kind:/m.test(text);

/** Returns a fragment with the text, in gzip and base64url. @throws {Error} if it is too large */
export async function packLink(text: string): Promise<string> {
  const plain = new Blob([text]);
  if (plain.size > maxTextBytes) throw new Error(tooLarge);
  const bytes = await new Response(plain.stream().pipeThrough(new CompressionStream('gzip'))).bytes();
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  const fragment = prefix + base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  if (fragment.length > maxLinkLength) throw new Error(tooLarge);
  return fragment;
}

/** Returns the text of a fragment. @throws {Error} with a sentence for the user */
export async function unpackLink(fragment: string): Promise<string> {
  if (fragment.length > maxLinkLength) throw new Error(tooLarge);
  if (!fragment.startsWith(prefix)) throw new Error(damaged);
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let text = '';
  let size = 0;
  try {
    const base64 = decodeURIComponent(fragment.slice(prefix.length)).replaceAll('-', '+').replaceAll('_', '/');
    const packed = new Blob([Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0))]).stream();
    const reader = packed.pipeThrough(new DecompressionStream('gzip')).getReader();
    // The size is checked for each chunk, because a short link can unpack to a huge text.
    for (;;) {
      const { value: chunk } = await reader.read();
      if (chunk === undefined) break;
      size += chunk.length;
      if (size > maxTextBytes) throw new Error(tooLarge);
      text += decoder.decode(chunk, { stream: true });
    }
    // kubectl takes a carriage return for the end of a line, so the page must show it as one.
    return (text + decoder.decode()).replaceAll(/\r\n?/g, '\n');
  } catch (cause) {
    throw new Error(size > maxTextBytes ? tooLarge : damaged, { cause });
  }
}
