/** Settings for rewriting the links of a page, so that browsers follow them through the proxy. */
export interface LinkRules {
  /** The path of the proxy, without a trailing slash. */
  prefix: string;
  /** host:port of the backend and of the apiserver. Absolute links to them are links to the backend. */
  hosts: readonly string[];
}

/** Adds the path of the proxy to absolute paths and to URLs of the backend. Other links stay unchanged. */
export function rewriteUrl(text: string, { prefix, hosts }: LinkRules): string {
  const whole = text.match(/^(?:https?:)?\/\/([^/?#]*)(.*)$/is);
  if (whole && !hosts.includes(whole[1]!.toLowerCase())) return text;
  const path = whole ? whole[2]! || '/' : text;
  if (!path.startsWith('/')) return text;
  const isInside = path === prefix || path.startsWith(`${prefix}/`);
  return isInside ? path : prefix + path;
}

/** Attributes that contain links, as in upstream. */
const links =
  /^(action|background|cite|classid|codebase|data|formaction|href|icon|longdesc|manifest|poster|profile|src|usemap)$/i;
const rawElements = new Set(['script', 'style', 'textarea', 'title', 'xmp']);
const maxHeld = 64 * 1024;

/**
 * Rewrites the links of an HTML page in a stream. The page is read as latin1, so that all bytes outside of links stay
 * unchanged with any character set. At most one tag is buffered.
 */
export class HtmlRewriter {
  readonly #rules: LinkRules;
  #held = '';
  /** The name of the current element, if its content is text and not markup, such as `script`. */
  #raw: string | undefined;

  constructor(rules: LinkRules) {
    this.#rules = rules;
  }

  push(chunk: Buffer): Buffer {
    const text = this.#held + chunk.toString('latin1');
    this.#held = '';
    let result = '';
    let at = 0;
    while (at < text.length) {
      const end = this.#raw === undefined ? text.indexOf('<', at) : closingOf(text, this.#raw, at);
      if (end < 0) {
        // The closing tag may be split between two chunks.
        const keep = this.#raw === undefined ? text.length : Math.max(at, text.length - this.#raw.length - 2);
        result += text.slice(at, keep);
        this.#held = text.slice(keep);
        break;
      }
      result += text.slice(at, end);
      this.#raw = undefined;
      const close = endOfMarkup(text, end);
      if (close < 0) {
        this.#held = text.slice(end);
        break;
      }
      result += this.#markup(text.slice(end, close));
      at = close;
    }
    if (this.#held.length > maxHeld) {
      result += this.#held;
      this.#held = '';
    }
    return Buffer.from(result, 'latin1');
  }

  flush(): Buffer {
    return Buffer.from(this.#held, 'latin1');
  }

  #markup(text: string): string {
    const tag = text.match(/^<([a-z][a-z0-9-]*)/i);
    if (!tag) return text;
    const name = tag[1]!.toLowerCase();
    if (rawElements.has(name)) this.#raw = name;
    return text.replace(
      /(\s)([a-z-]+)(\s*=\s*)("[^"]*"|'[^']*'|[^\s"'>]+)/gi,
      (whole, space: string, attribute: string, equals: string, value: string) => {
        if (!links.test(attribute)) return whole;
        const quote = value[0] === '"' || value[0] === "'" ? value[0] : '';
        const link = quote === '' ? value : value.slice(1, -1);
        return `${space}${attribute}${equals}${quote}${rewriteUrl(link, this.#rules)}${quote}`;
      },
    );
  }
}

function closingOf(text: string, element: string, from: number): number {
  return text.toLowerCase().indexOf(`</${element}`, from);
}

/**
 * Returns the index after the tag or comment that starts at `from`, or -1 if it is incomplete. Quoted values may
 * contain `>`.
 */
function endOfMarkup(text: string, from: number): number {
  if (text.startsWith('<!--', from)) {
    const end = text.indexOf('-->', from + 4);
    return end < 0 ? -1 : end + 3;
  }
  if (!/[a-z/!?]/i.test(text[from + 1] ?? '<')) return from + 1 < text.length ? from + 1 : -1;
  let quote = '';
  for (let i = from + 1; i < text.length; i++) {
    const at = text[i]!;
    if (quote !== '') {
      if (at === quote) quote = '';
    } else if (at === '"' || at === "'") {
      if (text[i - 1] === '=' || text[i - 1] === ' ') quote = at;
    } else if (at === '>') return i + 1;
  }
  return -1;
}
