import { flagName, type FlagTable } from '../flags.ts';
import type { HealthResponse } from './health-response.ts';
import { versionInfo } from '../version.ts';

export interface ZPageRequest {
  readonly path: string;
  readonly accept: string | undefined;
  /** The other paths for debugging on the same port, which /statusz lists. */
  readonly paths: readonly string[];
}

const warning =
  'Warning: This endpoint is not meant to be machine parseable, has no formatting compatibility guarantees and is for debugging purposes only.';
const group = 'config.k8s.io';
const versions = ['v1beta1', 'v1alpha1'];
const text = 'text/plain; charset=utf-8';

/** The pages /statusz and /flagz of a daemon, in upstream's formats. The server must authorize requests for them. */
export class ZPages {
  readonly #component: string;
  readonly #table: FlagTable;
  readonly #values: Readonly<Record<string, unknown>>;

  constructor(component: string, table: FlagTable = {}, values: Readonly<Record<string, unknown>> = {}) {
    this.#component = component;
    this.#table = table;
    this.#values = values;
  }

  /** Returns the page as text, or as an object if the header Accept asks for that. Returns undefined for other paths. */
  async answer({ path, accept, paths }: ZPageRequest): Promise<HealthResponse | undefined> {
    if (path !== '/statusz' && path !== '/flagz') return undefined;
    const kind = path === '/statusz' ? 'Statusz' : 'Flagz';
    const { fields, lines } = kind === 'Statusz' ? status(paths) : this.#flags();
    const format = negotiate(accept ?? '', kind);
    if (format === undefined) return notAcceptable(kind);
    if (format === 'text') {
      const body = `\n${this.#component} ${path.slice(1)}\n${warning}\n\n${lines.join('\n')}\n`;
      return { status: 200, contentType: text, body };
    }
    const object = { kind, apiVersion: `${group}/${format.version}`, metadata: { name: this.#component }, ...fields };
    const body =
      format.type === 'application/json' ? `${JSON.stringify(object)}\n` : (await import('yaml')).stringify(object);
    return { status: 200, contentType: format.type, body };
  }

  #flags(): Page {
    const flags = Object.entries(this.#table)
      .map(([key, spec]) => [flagName(key, spec), withoutCredentials(formatValue(spec, this.#values[key]))] as const)
      .toSorted(([a], [b]) => (a < b ? -1 : 1));
    return { fields: { flags: Object.fromEntries(flags) }, lines: flags.map(([name, value]) => `${name}=${value}`) };
  }
}

interface Page {
  readonly fields: object;
  readonly lines: readonly string[];
}

function status(otherPaths: readonly string[]): Page {
  const started = new Date(performance.timeOrigin);
  const uptimeSeconds = Math.floor(process.uptime());
  const fields = {
    startTime: `${started.toISOString().slice(0, 19)}Z`,
    uptimeSeconds,
    goVersion: versionInfo.goVersion,
    binaryVersion: versionInfo.gitVersion.slice(1),
    emulationVersion: `${versionInfo.emulationMajor}.${versionInfo.emulationMinor}`,
    paths: [...otherPaths, '/flagz', '/statusz'].toSorted(),
  };
  const [weekday, day, month, year, time] = started.toUTCString().split(/,? /);
  const [minutes, seconds] = [uptimeSeconds / 60, uptimeSeconds].map((count) =>
    String(Math.floor(count) % 60).padStart(2, '0'),
  );
  const lines = [
    `Started: ${weekday} ${month} ${day?.replace(/^0/, ' ')} ${time} UTC ${year}`,
    `Up: ${Math.floor(uptimeSeconds / 3_600)} hr ${minutes} min ${seconds} sec`,
    `Go version: ${fields.goVersion}`,
    `Binary version: ${fields.binaryVersion}`,
    `Emulation version: ${fields.emulationVersion}`,
    `Paths: ${fields.paths.join(' ')}`,
  ];
  return { fields, lines };
}

function formatValue({ type, separator = '=' }: FlagTable[string], value: unknown): string {
  if (value === undefined) return '';
  if (type === 'duration') return `${Number(value) / 1_000}s`;
  if (type === 'list') return `[${(value as string[]).join(',')}]`;
  if (type !== 'map') return String(value as string | number | boolean);
  return Object.entries(value as Record<string, string>)
    .map((entry) => entry.join(separator))
    .join(',');
}

/** Flags name the files that contain keys and tokens. Only a URL can contain a password itself. */
function withoutCredentials(value: string): string {
  return value.replaceAll(/:\/\/[^/]*@/g, '://CLASSIFIED@');
}

/** Returns the first format in the header Accept that the page has. */
function negotiate(accept: string, kind: string): 'text' | { type: string; version: string } | undefined {
  for (const clause of accept.trim() === '' ? ['*/*'] : accept.split(',')) {
    const [type = '', ...parameters] = clause.split(';').map((part) => part.trim());
    if (['text/plain', 'text/*', '*/*'].includes(type)) return 'text';
    const version = versions.find((one) => parameters.includes(`v=${one}`));
    const isKind = parameters.includes(`g=${group}`) && parameters.includes(`as=${kind}`);
    if (['application/json', 'application/yaml'].includes(type) && isKind && version !== undefined)
      return { type, version };
  }
  return undefined;
}

function notAcceptable(kind: string): HealthResponse {
  const parameters = `;v=${versions[0]};g=${group};as=${kind}`;
  const message = `only the following media types are accepted: text/plain, application/json${parameters}, application/yaml${parameters}`;
  const body = {
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message,
    reason: 'NotAcceptable',
    code: 406,
  };
  return { status: 406, contentType: 'application/json', body: `${JSON.stringify(body)}\n` };
}
