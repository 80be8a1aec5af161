import type { IncomingMessage, ServerResponse } from 'node:http';
import { fieldInvalid, formatFieldError } from '@wherry/apimachinery';
import { HttpError } from './http-error.ts';
import { listJournalUnits, unitsOfService, writeJournal } from './journal.ts';
import { logHeaders, serveLogPath, writeLogFile, type LogFolder } from './node-log-files.ts';
import { hasFilters, parseNodeLogQuery, type NodeLogQuery } from './node-log-query.ts';

/** Each query of a service starts a process. */
const maxQueries = 4;

/** Serves /logs/: the files of the host's log directory, and queries such as `?query=kubelet&tailLines=10`. */
export class NodeLogs {
  readonly #folder: LogFolder;
  readonly #allowsQueries: boolean;
  #queries = 0;

  constructor(folder: LogFolder, { enableSystemLogQuery }: { readonly enableSystemLogQuery: boolean }) {
    this.#folder = folder;
    this.#allowsQueries = enableSystemLogQuery;
  }

  /** @throws {HttpError} */
  async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (request.method !== 'GET' && request.method !== 'POST') throw new HttpError(405, '405: Method Not Allowed');
    const { pathname, searchParams } = new URL(request.url ?? '/', 'https://kubelet');
    const query = this.#allowsQueries ? parseNodeLogQuery(searchParams) : undefined;
    if (query === undefined) {
      if (searchParams.has('query'))
        response.setHeader('warning', '299 - "query is ignored: the kubelet runs without --enable-system-log-query"');
      return serveLogPath(this.#folder, pathname, request.headers.range, response);
    }
    if (this.#queries >= maxQueries) throw new HttpError(429, `at most ${maxQueries} log queries can run at once`);
    this.#queries++;
    try {
      response.setHeaders(new Map(Object.entries(logHeaders)));
      const [file] = query.files;
      if (file === undefined) await this.#writeServices(query, response);
      else if (!(await writeLogFile(this.#folder, [file.replaceAll('\\', '/')], response)))
        throw new HttpError(406, formatFieldError(fieldInvalid('query', query.files, 'no such file')));
      response.end();
    } finally {
      this.#queries--;
    }
  }

  /** Writes the journal's entries, and then the files of the services that are not in the journal. */
  async #writeServices({ services, filters }: NodeLogQuery, response: ServerResponse): Promise<void> {
    const known = await listJournalUnits();
    const units = services.flatMap((service) => unitsOfService(service, known));
    if (units.length > 0) await writeJournal(units, filters, response);
    const others = services.filter((service) => unitsOfService(service, known).length === 0);
    if (others.length > 0 && hasFilters(filters)) {
      response.write(`\noptions present and query resolved to log files for [${others.join(' ')}]\n`);
      response.write('try without specifying options\n');
      return;
    }
    for (const name of others) {
      const paths = [name, `${name}.log`, `${name}/${name}.log`, `wherry/${name}.log`];
      if (!(await writeLogFile(this.#folder, paths, response))) response.write(`\nlog not found for ${name}\n`);
    }
  }
}
