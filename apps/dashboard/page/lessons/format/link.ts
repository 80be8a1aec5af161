const maxTextBytes = 128 << 10;
const maxLinkLength = 32_000;
const prefixes = { yaml: '#yaml=', markdown: '#markdown=' } as const;
const tooLarge = `A link carries at most ${maxTextBytes >> 10} KiB of text, in ${maxLinkLength.toLocaleString('en')} characters.`;
const damaged = 'The link is damaged or incomplete. Some programs cut long links, so ask for it again.';

/** Whether a fragment carries something to apply. The others name a view of the dashboard. */
export const isLink = (fragment: string): boolean => /^#[^/]/.test(fragment);

/** Manifests are `yaml`, and lessons are `markdown`. */
export type LinkFormat = keyof typeof prefixes;

export function formatOfLink(fragment: string): LinkFormat {
  return fragment.startsWith(prefixes.markdown) ? 'markdown' : 'yaml';
}

/** Returns the lesson that a whole link carries. Nothing is loaded from its site. @throws {Error} for other links */
export async function readLessonLink(link: string): Promise<string> {
  const fragment = link.trim().replace(/^[^#]*/, '');
  if (formatOfLink(fragment) === 'markdown') return unpackLink(fragment);
  throw new Error(
    `The link carries no lesson: it has no "${prefixes.markdown}". If it leads to a file, save that file and open it.`,
  );
}

/** Returns a fragment with the text, in gzip and base64url. @throws {Error} if it is too large */
export async function packLink(text: string, format: LinkFormat = 'yaml'): Promise<string> {
  const plain = new Blob([text]);
  if (plain.size > maxTextBytes) throw new Error(tooLarge);
  const bytes = await new Response(plain.stream().pipeThrough(new CompressionStream('gzip'))).bytes();
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  const fragment = prefixes[format] + base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  if (fragment.length > maxLinkLength) throw new Error(tooLarge);
  return fragment;
}

/** Returns the text of a fragment. @throws {Error} with a sentence for the user */
export async function unpackLink(fragment: string): Promise<string> {
  if (fragment.length > maxLinkLength) throw new Error(tooLarge);
  const prefix = prefixes[formatOfLink(fragment)];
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
