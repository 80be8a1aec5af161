import { parseExactJson, type ListMeta } from '@wherry/apimachinery';
import type { Entry } from '../../cache/entry.ts';
import { joinBodyPieces, type BodyPiece } from '../../cache/body-piece.ts';
import { toYaml, listToYaml } from '../yaml.ts';
import type { JsonForm } from './json-form.ts';
import type { ObjectView } from './json-view.ts';

/** Creates the view for YAML, which is converted from the JSON of a form. Watches do not support YAML. */
export function createYamlView(form: JsonForm): ObjectView {
  const none = (): never => {
    throw new Error('watches do not support YAML');
  };
  return {
    name: `yaml ${form.name}`,
    contentType: 'application/yaml',
    watchContentType: 'application/yaml',
    one: (entry) => Buffer.from(toYaml(parsed(form.one(entry)))),
    list: (entries, meta) => ({ body: listOf(form, entries, meta) }),
    frame: none,
    bookmark: none,
    failure: none,
  };
}

function* listOf(form: JsonForm, entries: readonly Entry[], meta: ListMeta): Iterable<Buffer> {
  const list = JSON.parse(`${form.head(meta)}]}`) as Record<string, unknown>;
  const items = (function* () {
    for (const entry of entries) yield parsed(form.item(entry));
  })();
  for (const part of listToYaml(list, items)) yield Buffer.from(part);
}

function parsed(pieces: readonly BodyPiece[]): unknown {
  return parseExactJson(joinBodyPieces(pieces).toString());
}
