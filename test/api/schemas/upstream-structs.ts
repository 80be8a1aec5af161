import { readFileSync } from 'node:fs';
import { upstreamFiles } from './upstream-files.ts';

/** A field of a Go struct. */
export interface GoField {
  readonly type: string;
  readonly omitsEmpty: boolean;
  /** The sorted values of the type or of its items, if that is an enumeration. */
  readonly values: readonly string[];
  /** The tags, such as `patchStrategy:"merge"`, by name. */
  readonly tags: Readonly<Record<string, string>>;
  /** The comments such as `+optional`, without the plus sign. */
  readonly markers: readonly string[];
}

const sources = new Map<string, string>();

/** Returns the fields of upstream's struct for the ID of a schema, by their names in JSON. */
export function goFieldsOf(id: string): Map<string, GoField> {
  const goPackage = id.slice(0, id.lastIndexOf('.'));
  const struct = new RegExp(`^type ${id.slice(goPackage.length + 1)} struct \\{\\n([^]*?)^\\}`, 'm');
  const body = struct.exec(sourceOf(goPackage))?.[1] ?? '';
  const fields = new Map<string, GoField>();
  for (const [, comment = '', type = '', tagText = ''] of body.matchAll(
    /((?:^\t\/\/.*\n)*)^\t(?:\w+ +)?([^\s/]+) +`(.*)`/gm,
  )) {
    const tags = Object.fromEntries(tagText.matchAll(/(\w+):"(.*?)"/g).map(([, key = '', value = '']) => [key, value]));
    const [name, ...options] = tags['json']?.split(',') ?? [];
    const markers = comment.match(/(?<=\/\/ *\+)\S+/g) ?? [];
    if (name)
      fields.set(name, {
        type,
        omitsEmpty: options.includes('omitempty'),
        values: valuesOf(goPackage, type),
        tags,
        markers,
      });
    else if (!type.includes('.')) for (const embedded of goFieldsOf(`${goPackage}.${type}`)) fields.set(...embedded);
  }
  return fields;
}

function valuesOf(goPackage: string, type: string): string[] {
  const [, imported = '', name] = /(?:(\w+)\.)?(\w+)$/.exec(type)!;
  const source = sourceOf(['v1', 'corev1', 'apiv1'].includes(imported) ? 'io.k8s.api.core.v1' : goPackage);
  const at = source.indexOf(`\ntype ${name} string`);
  if (at < 0 || !/^\/\/ \+(k8s:)?enum$/m.test(source.slice(source.lastIndexOf('\n\n', at), at))) return [];
  const constants = source.matchAll(new RegExp(`^(?:\\t|const )\\w+ +(?:${name} += |= ${name}\\()"(.*?)"`, 'gm'));
  return [...new Set(constants.map(([, value = '']) => value))].sort();
}

function sourceOf(goPackage: string): string {
  if (!sources.has(goPackage)) {
    const files = upstreamFiles(`${goPackage.replace('io.k8s.', '').replaceAll('.', '/')}/{*types*,group_version}.go`);
    sources.set(goPackage, files.map((file) => readFileSync(file, 'utf8')).join(''));
  }
  return sources.get(goPackage)!;
}
