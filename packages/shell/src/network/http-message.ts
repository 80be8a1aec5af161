import { splitOnce, trimEnd } from '../kernel/bytes.ts';

/** Header names keep their case. */
export type Headers = readonly (readonly [name: string, value: string])[];
export type HttpRequest = { method: string; path: string; headers: Headers; body: string };
export type HttpResponse = { status: number; headers: Headers; body: string };
/** A client also knows the first line as the server wrote it. */
export type ReceivedResponse = HttpResponse & { statusLine: string };

const reasons: Record<number, string> = {
  200: 'OK',
  201: 'Created',
  204: 'No Content',
  301: 'Moved Permanently',
  302: 'Found',
  304: 'Not Modified',
  400: 'Bad Request',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  405: 'Method Not Allowed',
  429: 'Too Many Requests',
  500: 'Internal Server Error',
  501: 'Not Implemented',
  502: 'Bad Gateway',
  503: 'Service Unavailable',
  504: 'Gateway Timeout',
};

/** Returns the first header of a name, in any case. */
export function header(message: { headers: Headers }, name: string): string | undefined {
  return message.headers.find(([other]) => other.toLowerCase() === name.toLowerCase())?.[1];
}

/** Parses `NAME: VALUE`, and removes the blanks around the value. */
export function parseHeader(line: string): [name: string, value: string] {
  const [name, value = ''] = splitOnce(line, ':');
  return [name, trimEnd(value.replace(/^[ \t]+/, ''), ' \t')];
}

/** Returns a text such as "404 Not Found". */
export function statusText(status: number): string {
  return `${status} ${reasons[status] ?? ''}`;
}

/** Returns a message up to its body. A line break in a value becomes a space, so that it cannot start a header. */
export function formatHead(firstLine: string, headers: Headers): string {
  const lines = [firstLine, ...headers.map(([name, value]) => `${name}: ${value}`), ''];
  return lines.map((line) => `${line.replace(/[\r\n]/g, ' ')}\r\n`).join('');
}

export function formatRequestHead({ method, path, headers, body }: HttpRequest): string {
  const needsLength = body !== '' && header({ headers }, 'content-length') === undefined;
  const length: Headers = needsLength ? [['Content-Length', String(body.length)]] : [];
  return formatHead(`${method} ${path} HTTP/1.1`, [...headers, ...length]);
}
