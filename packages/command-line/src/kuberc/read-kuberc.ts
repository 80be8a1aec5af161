import { resolve } from 'node:path';
import { decode, type Decoded, isMap, type JsonMap } from '@wherry/apimachinery';
import { readTextFile } from '@wherry/basics';
import { manifestDocuments } from '@wherry/client/manifests';
import { fileErrorReason } from '../errors.ts';
import {
  AlphaPreference,
  alphaPreferenceVersion,
  BetaPreference,
  emptyPreference,
  type Preference,
  preferenceVersion,
  stablePreferenceVersion,
} from './preference.ts';

interface KubercContent {
  readonly preference: Preference;
  /** The message about unknown and duplicate fields. The preferences are usable in spite of them. */
  readonly strictError?: string;
}

/** Reads the first valid Preference of a file. @throws {Error} with the name of the file and the reason */
export async function readKuberc(path: string, cwd: string): Promise<KubercContent> {
  const text = await readTextFile(resolve(cwd, path)).catch((error: unknown) => {
    throw new Error(`open ${path}: ${fileErrorReason(error)}`);
  });
  const invalid = (reason: string): Error => new Error(`no valid preferences found in ${path}: ${reason}`);
  const duplicates: string[] = [];
  let firstError: string | undefined;
  for (const document of manifestDocuments(text, invalid, (message) => duplicates.push(message))) {
    const { object: preference, errors, strict } = decodePreference(document);
    const findings = [...duplicates.splice(0), ...strict].join(', ');
    if (errors.length === 0)
      return findings ? { preference, strictError: `strict decoding error: ${findings}` } : { preference };
    firstError ??= errors[0];
  }
  if (firstError === undefined) return { preference: emptyPreference };
  const needsQuotes = /unmarshal (bool|number) .* of type string$/.test(firstError);
  throw invalid(needsQuotes ? `${firstError}; put the value in quotes` : firstError);
}

function decodePreference(document: unknown): Decoded<Preference> {
  if (isMap(document) && document['kind'] === 'Preference') {
    const { apiVersion } = document;
    if (apiVersion === preferenceVersion || apiVersion === stablePreferenceVersion) return decodeBeta(document);
    if (apiVersion === alphaPreferenceVersion) return decodeAlpha(document);
  }
  return failure([`expected apiVersion ${preferenceVersion} and kind Preference`]);
}

function decodeBeta(document: JsonMap): Decoded<Preference> {
  const { object, errors, strict } = decode(BetaPreference, document);
  if (errors.length > 0) return failure(errors);
  const { defaults = [], aliases = [], credentialPluginPolicy = '', credentialPluginAllowlist: entries = [] } = object;
  if (entries.some(({ name, command }) => name && command && name !== command))
    return failure([
      'both `Name` and `Command` were supplied with different values. `Name` is deprecated, use `Command` instead',
    ]);
  // Decoding drops an empty list, but an empty allowlist is a mistake of its own.
  const hasAllowlist = Array.isArray(document['credentialPluginAllowlist']);
  const allowlist = hasAllowlist ? entries.map(({ name, command }) => command ?? name ?? '') : undefined;
  return { object: { defaults, aliases, pluginPolicy: { type: credentialPluginPolicy, allowlist } }, errors, strict };
}

function decodeAlpha(document: JsonMap): Decoded<Preference> {
  const { object, errors, strict } = decode(AlphaPreference, document);
  if (errors.length > 0) return failure(errors);
  const defaults = (object.overrides ?? []).map(({ flags = [], ...rest }) => ({ ...rest, options: flags }));
  const aliases = (object.aliases ?? []).map(({ flags = [], ...rest }) => ({ ...rest, options: flags }));
  return { object: { ...emptyPreference, defaults, aliases }, errors, strict };
}

function failure(errors: string[]): Decoded<Preference> {
  return { object: emptyPreference, errors, strict: [] };
}
