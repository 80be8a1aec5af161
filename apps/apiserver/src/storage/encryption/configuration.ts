import {
  any,
  decode,
  fieldInvalid,
  fieldRequired,
  formatFieldErrors,
  isMap,
  list,
  object,
  omittedValue,
  optional,
  pointer,
  required,
  string,
  type FieldError,
  type Static,
} from '@wherry/apimachinery';
import { parseDocument } from 'yaml';
import { validateEncryptedResources, parseGroupResource, type GroupResource } from './group-resources.ts';

export interface EncryptionKey {
  name: string;
  secret: Buffer;
}

export type EncryptionProvider = { type: 'identity' } | { type: 'aesgcm' | 'aescbc'; keys: EncryptionKey[] };

/** The providers for some resources. The first provider encrypts, and all of them decrypt. */
export interface ResourceConfiguration {
  resources: GroupResource[];
  providers: EncryptionProvider[];
}

const Key = object('Key', { name: required(string), secret: required(string) });
const AesConfiguration = object('AESConfiguration', { keys: optional(list(Key)) });
const Provider = object('ProviderConfiguration', {
  kms: pointer(any),
  aesgcm: pointer(AesConfiguration),
  aescbc: pointer(AesConfiguration),
  secretbox: pointer(any),
  identity: pointer(object('IdentityConfiguration', {})),
});
const Entry = object('ResourceConfiguration', {
  resources: optional(list(string)),
  providers: optional(list(Provider)),
});
const EncryptionConfiguration = object('EncryptionConfiguration', {
  apiVersion: optional(string),
  kind: optional(string),
  metadata: optional(any),
  resources: optional(list(Entry)),
});

const apiVersions: readonly unknown[] = ['apiserver.config.k8s.io/v1', 'v1'];
const aesKeyBytes = [16, 24, 32];
const providerTypes = ['kms', 'aesgcm', 'aescbc', 'secretbox', 'identity'] as const;
const maxAliases = 100;

/**
 * Parses an EncryptionConfiguration (apiserver.config.k8s.io/v1) in YAML or JSON.
 * @throws {Error} with a single line, without secrets, and with upstream's message if upstream has one
 */
export function parseEncryptionConfiguration(text: string): ResourceConfiguration[] {
  const document = parseYaml(text);
  if (!isMap(document)) throw new Error('it is not an EncryptionConfiguration');
  const { kind, apiVersion } = document;
  if (kind !== 'EncryptionConfiguration' || !apiVersions.includes(apiVersion)) {
    const seen = `kind ${JSON.stringify(kind ?? '')}, version ${JSON.stringify(apiVersion ?? '')}`;
    throw new Error(`expected kind "EncryptionConfiguration", version "apiserver.config.k8s.io/v1", not ${seen}`);
  }
  const decoded = decode(EncryptionConfiguration, document);
  const problems = [...decoded.errors, ...decoded.strict.map((problem) => `strict decoding error: ${problem}`)];
  if (problems.length > 0) throw new Error(problems.join(', '));
  const errors: FieldError[] = [];
  const entries = decoded.object.resources ?? [];
  if (entries.length === 0) errors.push(fieldRequired('resources', 'at least one resources is required'));
  const parsed = entries.map((entry, i) => parseEntry(entry, `resources[${i}]`, errors));
  if (errors.length > 0) throw new Error(formatFieldErrors(errors).replaceAll('\n', ' '));
  return parsed;
}

function parseYaml(text: string): unknown {
  if (text.trim() === '') throw new Error('it is empty');
  // Pretty errors would quote the line, which may contain a key.
  const document = parseDocument(text, { prettyErrors: false, logLevel: 'silent' });
  const problem = document.errors[0];
  if (problem) throw new Error(`it is not YAML: ${problem.code} at character ${problem.pos[0]}`);
  return document.toJS({ maxAliasCount: maxAliases }) as unknown;
}

function parseEntry(entry: Static<typeof Entry>, path: string, errors: FieldError[]): ResourceConfiguration {
  const { resources: names = [], providers = [] } = entry;
  for (const [field, items] of [
    ['resources', names],
    ['providers', providers],
  ] as const) {
    if (items.length === 0) {
      errors.push(fieldRequired(`${path}.${field}`, `at least one ${path}.${field} is required`));
    }
  }
  errors.push(...validateEncryptedResources(names, `${path}.resources`));
  return {
    resources: names.map(parseGroupResource),
    providers: providers.map((provider, i) => parseProvider(provider, `${path}.providers[${i}]`, errors)),
  };
}

function parseProvider(provider: Static<typeof Provider>, path: string, errors: FieldError[]): EncryptionProvider {
  const given = providerTypes.filter((type) => provider[type] !== undefined);
  const [type] = given;
  if (given.length > 1) {
    const detail = 'more than one provider specified in a single element, should split into different list elements';
    errors.push(fieldInvalid(path, omittedValue, detail));
  } else if (type === undefined) {
    const detail = 'provider does not contain any of the expected providers: AESGCM, AESCBC, Identity';
    errors.push(fieldInvalid(path, omittedValue, detail));
  } else if (type === 'kms' || type === 'secretbox') {
    const detail = 'this provider is not supported, use one of aesgcm, aescbc, identity';
    errors.push(fieldInvalid(`${path}.${type}`, omittedValue, detail));
  } else if (type === 'aesgcm' || type === 'aescbc') {
    const { keys = [] } = provider[type]!;
    if (keys.length === 0) errors.push(fieldRequired(`${path}.${type}.keys`, 'at least one keys is required'));
    return { type, keys: keys.map((key, i) => parseKey(key, `${path}.${type}.keys[${i}]`, errors)) };
  }
  return { type: 'identity' };
}

function parseKey({ name, secret: text }: Static<typeof Key>, path: string, errors: FieldError[]): EncryptionKey {
  if (name === '') errors.push(fieldRequired(`${path}.name`, 'name is a mandatory field for a key'));
  // In a stored value, the name of the key ends with a colon.
  if (name.includes(':')) errors.push(fieldInvalid(`${path}.name`, name, "must not contain ':'"));
  const secret = Buffer.from(text, 'base64');
  if (text === '') {
    errors.push(fieldRequired(`${path}.secret`, 'secret is a mandatory field for a key'));
  } else if (secret.toString('base64') !== text.trim()) {
    errors.push(fieldInvalid(`${path}.secret`, 'REDACTED', 'secrets must be base64 encoded'));
  } else if (!aesKeyBytes.includes(secret.length)) {
    const detail = `secret is not of the expected length, got ${secret.length}, expected one of [${aesKeyBytes.join(' ')}]`;
    errors.push(fieldInvalid(`${path}.secret`, 'REDACTED', detail));
  }
  return { name, secret };
}
