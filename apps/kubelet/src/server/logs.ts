import type { LogOptions } from '../runtime/container-runtime.ts';

/** Parses the query parameters of a request for logs. */
export function parseLogOptions(query: URLSearchParams, nowMs: number): LogOptions {
  const isSet = (name: string): boolean => ['1', 'true'].includes(query.get(name) ?? '');
  const number = (name: string): number | undefined => {
    const text = query.get(name);
    return text === null ? undefined : Number(text);
  };
  const seconds = number('sinceSeconds');
  const time = query.get('sinceTime');
  const sinceTimeMs = time === null ? undefined : Date.parse(time);
  const stream = query.get('stream');
  return {
    follow: isSet('follow'),
    timestamps: isSet('timestamps'),
    tailLines: number('tailLines'),
    limitBytes: number('limitBytes'),
    sinceMs: seconds === undefined ? sinceTimeMs : nowMs - seconds * 1000,
    stream: stream === 'Stdout' || stream === 'Stderr' ? stream : 'All',
  };
}
