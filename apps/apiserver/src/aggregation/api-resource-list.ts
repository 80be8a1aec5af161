/** A resource or subresource in the response of /apis/GROUP/VERSION. Some servers only send the name. */
interface Listed {
  name: string;
  singularName?: string;
  namespaced?: boolean;
  group?: string;
  version?: string;
  kind?: string;
  verbs?: string[];
  shortNames?: string[];
  categories?: string[];
}

/**
 * Converts an APIResourceList to the format of aggregated discovery.
 * @returns undefined if the text is not an APIResourceList
 */
export function parseApiResourceList(text: string, group: string, version: string): object[] | undefined {
  const listed = parse(text);
  if (listed === undefined) return undefined;
  const kindOf = (item: Listed) => ({
    group: item.group || group,
    version: item.version || version,
    kind: item.kind ?? '',
  });
  // Some servers only have subresources, so that a resource may have no entry of its own.
  const names = new Set(listed.map(({ name }) => name.split('/', 1)[0]!));
  return [...names].map((name) => {
    const item = listed.find((each) => each.name === name);
    const subresources = listed.filter((each) => each.name.startsWith(`${name}/`));
    const { namespaced = false, verbs = [], singularName = '', shortNames, categories } = item ?? subresources[0]!;
    return {
      resource: name,
      responseKind: item ? kindOf(item) : { group: '', version: '', kind: '' },
      scope: namespaced ? 'Namespaced' : 'Cluster',
      singularResource: item ? singularName : '',
      verbs: item ? verbs : [],
      ...(item && shortNames ? { shortNames } : {}),
      ...(item && categories ? { categories } : {}),
      ...(subresources.length > 0
        ? {
            subresources: subresources.map((each) => ({
              subresource: each.name.slice(name.length + 1),
              responseKind: kindOf(each),
              verbs: each.verbs ?? [],
            })),
          }
        : {}),
    };
  });
}

function parse(text: string): Listed[] | undefined {
  try {
    const { resources } = JSON.parse(text) as { resources?: unknown };
    const isList = Array.isArray(resources) && resources.every((item: Listed | null) => typeof item?.name === 'string');
    return isList ? (resources as Listed[]) : undefined;
  } catch {
    // The text is not JSON.
    return undefined;
  }
}
