import { decode, isMap, type ObjectSchema, type Typed } from '@wherry/apimachinery';
import { readTextFile } from '@wherry/basics';
import { yamlOptions } from '@wherry/client/yaml-options';
import type { Logger } from '@wherry/daemon';
import { Counter, Gauge, type Registry } from '@wherry/daemon/metrics';
import { parseDocument, type Document } from 'yaml';
import { runPeriodically } from '../../storage/background-tasks.ts';

export interface ConfigurationFile {
  readonly path: string;
  readonly reloadMs: number | undefined;
  readonly log: Logger;
  readonly metrics: Registry;
}

const apiVersions = ['v1', 'v1beta1', 'v1alpha1'].map((version) => `apiserver.config.k8s.io/${version}`);

/**
 * Decodes a file of the group apiserver.config.k8s.io. The ID of the schema is the expected kind.
 * @throws {Error} for invalid YAML, another kind, and unknown or repeated fields
 */
export function decodeConfiguration<T>(text: string, schema: ObjectSchema & Typed<T>): T {
  if (text === '') throw new Error('empty config data');
  const document = parseDocument(text, { ...yamlOptions, uniqueKeys: true, logLevel: 'silent' });
  return decodeParsedConfiguration(documentValue(document), schema);
}

/** Returns the data of a YAML document. @throws {Error} for invalid YAML */
export function documentValue(document: Document): unknown {
  const [problem] = document.errors;
  if (problem !== undefined) throw new Error(`yaml: ${problem.message.split('\n', 1)[0]}`);
  return document.toJS({ maxAliasCount: 100 });
}

/** Like decodeConfiguration, for a configuration that is embedded in another one. */
export function decodeParsedConfiguration<T>(value: unknown, schema: ObjectSchema & Typed<T>): T {
  const { apiVersion, kind, ...fields } = isMap(value) ? value : ({} as Record<string, unknown>);
  if (!kind) throw new Error("Object 'Kind' is missing");
  if (!apiVersion) throw new Error("Object 'apiVersion' is missing");
  if (kind !== schema.id || !apiVersions.some((known) => known === apiVersion))
    throw new Error(`no kind ${JSON.stringify(kind)} is registered for version ${JSON.stringify(apiVersion)}`);
  return decodeStrictly(schema, fields);
}

/** @throws {Error} for wrong types and unknown fields */
export function decodeStrictly<T>(schema: ObjectSchema & Typed<T>, fields: unknown): T {
  const { object, errors, strict } = decode(schema, fields);
  if (errors.length > 0) throw new Error(errors[0]);
  if (strict.length > 0) throw new Error(`strict decoding error: ${strict.join(', ')}`);
  return object;
}

interface Reload {
  readonly subject: 'authentication' | 'authorization' | 'admission';
  /** Returns the present content. Default: the text of the file. */
  readonly read?: (path: string) => Promise<string>;
  /** Counts a reload. Default: in the metrics of the subject. */
  readonly count?: (status: string) => void;
  /** The content that is in force. */
  readonly text: string;
  /** @throws {Error} if the content cannot be used; nothing may have changed then */
  apply(text: string): void | Promise<void>;
}

const defaultReloadMs = 1_000;
/** A rejected file is tried again after this many checks, because an issuer or a kubeconfig may have been missing. */
const checksUntilRetry = 60;

/** Applies the changes of a file until the signal is aborted. An invalid or missing file is logged and changes nothing. */
export function reloadOnChange(file: ConfigurationFile, reload: Reload, signal: AbortSignal): void {
  const { path, reloadMs = defaultReloadMs, log } = file;
  const {
    subject,
    text,
    apply,
    read: readContent = readTextFile,
    count = reloadMetrics(subject, file.metrics),
  } = reload;
  let applied = text;
  let previous: string | undefined = text;
  let unchangedChecks = 0;
  runPeriodically(reloadMs, `${subject}-config-reload`, log, signal, async () => {
    const read = await readContent(path).catch((error: Error) => error);
    const content = typeof read === 'string' ? read : undefined;
    unchangedChecks = content === previous ? unchangedChecks + 1 : 0;
    previous = content;
    // The content must be the same in two checks. The first half of a file that is being written can be valid too.
    if (content === applied || unchangedChecks % checksUntilRetry !== 1) return;
    try {
      if (typeof read !== 'string') throw read;
      await apply(read);
      applied = read;
      log.info({ path }, `${subject} configuration reloaded`);
      count('success');
    } catch (error) {
      log.error({ path, err: error }, `${subject} configuration not reloaded`);
      count('failure');
    }
  });
}

/** Registers upstream's metrics of reloads. The returned function takes one value for each label. */
export function reloadMetrics(
  subject: string,
  registry: Registry,
  labelNames = ['status'],
): (...labels: string[]) => void {
  const prefix = `apiserver_${subject}_config_controller_automatic_reload`;
  const more = { labelNames, registers: [registry] };
  const reloads = new Counter({ name: `${prefix}s_total`, help: `Reloads of the ${subject} configuration.`, ...more });
  const help = `When the ${subject} configuration was last reloaded.`;
  const last = new Gauge({ name: `${prefix}_last_timestamp_seconds`, help, ...more });
  return (...labels) => {
    reloads.labels(...labels).inc();
    last.labels(...labels).set(Date.now() / 1_000);
  };
}
