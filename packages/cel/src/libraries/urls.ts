import type { Environment } from '../language/environment.ts';

/**
 * Texts that are only a path are parsed relative to a URL with this scheme, because the class URL accepts only absolute
 * URLs.
 */
const nowhere = 'path://';

class Url {
  readonly #url: URL;
  /** The path of the URL. If the URL has none, it is empty, but `URL.pathname` is `/`. */
  readonly path: string;

  /** @throws TypeError if the text is neither an absolute URL nor an absolute path */
  constructor(text: string) {
    this.#url = new URL(toAbsoluteUrl(text));
    this.path = /^[^/?#]*:\/\/[^/?#]*([?#]|$)/.test(text) ? '' : this.#url.pathname;
  }

  static isValid(text: string): boolean {
    return URL.canParse(toAbsoluteUrl(text));
  }

  equals(other: Url): boolean {
    return other.#url.href === this.#url.href;
  }

  /** Returns a part of the URL, which is empty if the URL is only a path. */
  part(read: (url: URL) => string): string {
    return this.#url.href.startsWith(nowhere) ? '' : read(this.#url);
  }

  get query(): Map<string, string[]> {
    const query = new Map<string, string[]>();
    for (const [name, value] of this.#url.searchParams) if (!query.get(name)?.push(value)) query.set(name, [value]);
    return query;
  }
}

function toAbsoluteUrl(text: string): string {
  return text.startsWith('/') ? `${nowhere}x${text}` : text;
}

const parts: Readonly<Record<string, (url: URL) => string>> = {
  getScheme: (url) => url.protocol.slice(0, -1),
  getHost: (url) => url.host,
  getHostname: (url) => url.hostname.replace(/^\[(.*)\]$/, '$1'),
  getPort: (url) => url.port,
};

/** Declares the functions for URLs. */
export function registerUrls(environment: Environment): void {
  const type = 'kubernetes.URL';
  environment
    .type(type, Url)
    .function(`url(string): ${type}`, (text: string) => new Url(text))
    .function('isURL(string): bool', Url.isValid)
    .function(`${type}.getEscapedPath(): string`, ({ path }: Url) => path)
    .function(`${type}.getQuery(): map(string, list(string))`, ({ query }: Url) => query);
  for (const [name, read] of Object.entries(parts))
    environment.function(`${type}.${name}(): string`, (url: Url) => url.part(read));
}
