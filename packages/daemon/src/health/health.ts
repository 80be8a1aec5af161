import { CheckResults } from './check-results.ts';
import type { ZPages } from './z-pages.ts';
import type { HealthResponse } from './health-response.ts';

/** A health check. Returns true, or the reason of the failure. An exception is also a failure. */
export type HealthCheck = () => true | string | Promise<true | string>;

type Probe = 'healthz' | 'livez' | 'readyz';
interface NamedCheck {
  readonly name: string;
  readonly check: HealthCheck;
  readonly probes: ReadonlySet<Probe>;
}

const checkTimeoutMs = 5_000;

/** Health checks for /healthz, /livez and /readyz. The responses have the same format as upstream's. */
export class Health {
  /** The daemon's pages /statusz and /flagz, which its servers offer beside the checks. */
  readonly zPages: ZPages | undefined;
  readonly #checks: NamedCheck[] = [];
  readonly #results = new CheckResults();

  constructor(zPages?: ZPages) {
    this.zPages = zPages;
    this.addCheck('ping', () => true);
  }

  /**
   * Adds a check. @param endpoints whether /healthz, /livez and /readyz include it. Default: all of them.
   */
  addCheck(
    name: string,
    check: HealthCheck,
    endpoints: { readonly health?: boolean; readonly live?: boolean; readonly ready?: boolean } = {},
  ): void {
    const probes = new Set<Probe>();
    if (endpoints.health !== false) probes.add('healthz');
    if (endpoints.live !== false) probes.add('livez');
    if (endpoints.ready !== false) probes.add('readyz');
    this.#checks.push({ name, check, probes });
  }

  /**
   * Answers requests such as `/readyz`, `/readyz/NAME`, `?verbose` and `?exclude=NAME`. Returns undefined for other
   * paths.
   */
  async answer(url: string): Promise<HealthResponse | undefined> {
    const { pathname, searchParams } = new URL(url, 'http://localhost');
    const [, probe, ...rest] = pathname.split('/');
    if (!isProbe(probe)) return undefined;
    // Names can contain slashes, as in poststarthook/rbac/bootstrap-roles.
    const name = rest.join('/');
    const checks = this.#checks.filter((check) => check.probes.has(probe));
    if (name !== '') {
      const one = checks.find((check) => check.name === name);
      return one === undefined ? undefined : singleResponse(await runCheck(one));
    }
    const excluded = new Set(searchParams.getAll('exclude'));
    const results = await Promise.all(
      checks.map(async (check) => (excluded.has(check.name) ? excludedResult(check) : runCheck(check))),
    );
    for (const { name, outcome } of results)
      if (outcome !== 'excluded') this.#results.add(name, probe, outcome === 'ok');
    const unmatched = [...excluded].filter((item) => !checks.some((check) => check.name === item));
    return summaryResponse(probe, results, unmatched, searchParams.has('verbose'));
  }

  /**
   * Answers /metrics/slis with the results of all checks so far. The checks also run for each scrape, because the
   * health endpoints may not be requested regularly.
   */
  async metrics(): Promise<HealthResponse> {
    await this.answer('/healthz');
    return { status: 200, contentType: 'text/plain; version=0.0.4; charset=utf-8', body: this.#results.text() };
  }
}

interface Result {
  readonly name: string;
  readonly outcome: 'ok' | 'excluded' | 'failed';
  readonly reason: string;
}

function isProbe(text: string | undefined): text is Probe {
  return text === 'healthz' || text === 'livez' || text === 'readyz';
}

function excludedResult(check: NamedCheck): Result {
  return { name: check.name, outcome: 'excluded', reason: '' };
}

async function runCheck({ name, check }: NamedCheck): Promise<Result> {
  const timeout = Promise.withResolvers<string>();
  const timer = setTimeout(() => timeout.resolve(`no answer within ${checkTimeoutMs} ms`), checkTimeoutMs);
  try {
    const outcome = await Promise.race([check(), timeout.promise]);
    return outcome === true ? { name, outcome: 'ok', reason: '' } : { name, outcome: 'failed', reason: outcome };
  } catch (error) {
    return { name, outcome: 'failed', reason: error instanceof Error ? error.message : String(error) };
  } finally {
    clearTimeout(timer);
  }
}

function singleResponse(result: Result): HealthResponse {
  if (result.outcome === 'ok') return plainText(200, 'ok');
  return plainText(500, `internal server error: ${result.reason}\n`);
}

function summaryResponse(
  probe: Probe,
  results: readonly Result[],
  unmatched: readonly string[],
  verbose: boolean,
): HealthResponse {
  const failed = results.some((result) => result.outcome === 'failed');
  if (!failed && !verbose) return plainText(200, 'ok');
  const lines = results.map((result) => {
    if (result.outcome === 'excluded') return `[+]${result.name} excluded: ok`;
    // The reason may be confidential. As in upstream, only requests for a single check, such as /livez/NAME, return it.
    return result.outcome === 'ok' ? `[+]${result.name} ok` : `[-]${result.name} failed: reason withheld`;
  });
  if (unmatched.length > 0) {
    const names = unmatched.map((name) => JSON.stringify(name)).join(',');
    lines.push(`warn: some health checks cannot be excluded: no matches for ${names}`);
  }
  lines.push(`${probe} check ${failed ? 'failed' : 'passed'}`);
  return plainText(failed ? 500 : 200, `${lines.join('\n')}\n`);
}

function plainText(status: number, body: string): HealthResponse {
  return { status, contentType: 'text/plain; charset=utf-8', body };
}
