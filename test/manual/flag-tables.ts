// Formats the flags in the generated pages, and describes a flag that several programs or commands share only once.

export interface FlagRow {
  readonly name: string;
  readonly short?: string | undefined;
  readonly initial: string;
  readonly help: string;
}

/** The names of shared flags that usually occur together, by the title of their section. */
type FlagSets = Readonly<Record<string, readonly string[]>>;

export class SharedFlags {
  readonly #rows: ReadonlyMap<string, FlagRow>;
  readonly #sets: FlagSets;

  /** A flag is shared if it has `minUses` identical rows. Among several with one name, the most frequent is shared. */
  constructor(rows: readonly FlagRow[], minUses: number, sets: FlagSets = {}) {
    const frequent = [...Map.groupBy(rows, (row) => JSON.stringify(row)).values()]
      .filter((uses) => uses.length >= minUses)
      .toSorted((a, b) => a.length - b.length);
    this.#rows = new Map(frequent.flat().map((row) => [row.name, row]));
    this.#sets = sets;
  }

  /** Returns the paragraphs that describe the shared flags. */
  describeShared(): string[] {
    const rows = [...this.#rows.values()];
    const inSets = Object.values(this.#sets).flat();
    const sections = Object.entries(this.#sets).flatMap(([title, names]) => [
      `### ${title} flags`,
      flagTable(rows.filter(({ name }) => names.includes(name))),
    ]);
    return [flagTable(rows.filter(({ name }) => !inSets.includes(name))), ...sections];
  }

  /** Returns the paragraphs for one command or daemon: the names of its shared flags, and a table of the others. */
  describe(rows: readonly FlagRow[]): string[] {
    const shared = rows.filter((row) => this.#isShared(row));
    let names = new Set(shared.map((row) => this.#nameWithOwnDefault(row)));
    const links: string[] = [];
    for (const [title, members] of Object.entries(this.#sets)) {
      if (!members.every((name) => names.has(name))) continue;
      links.push(`[${title.toLowerCase()} flags](#${title.toLowerCase()}-flags)`);
      names = names.difference(new Set(members));
    }
    const list = [...links, ...[...names].toSorted().map((name) => `\`--${name}\``)].join(', ');
    return [list && `[Shared](#shared-flags): ${list}`, flagTable(rows.filter((row) => !shared.includes(row)))];
  }

  #isShared({ name, short, help }: FlagRow): boolean {
    const shared = this.#rows.get(name);
    return shared?.help === help && shared.short === short;
  }

  #nameWithOwnDefault({ name, initial }: FlagRow): string {
    return initial === this.#rows.get(name)?.initial ? name : `${name}=${initial || "''"}`;
  }
}

/** The table has a column of defaults only if one of its flags has a default. */
export function flagTable(rows: readonly FlagRow[]): string {
  if (rows.length === 0) return '';
  const hasDefaults = rows.some(({ initial }) => initial !== '');
  const formatLine = (flag: string, initial: string, help: string): string =>
    hasDefaults ? `| ${flag} | ${initial} | ${help} |` : `| ${flag} | ${help} |`;
  const lines = rows
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, short, initial, help }) => {
      const flag = short ? `--${name}, -${short}` : `--${name}`;
      return formatLine(`\`${flag}\``, initial && `\`${initial}\``, escapeMarkdown(help));
    });
  const rule = hasDefaults ? '|---|---|---|' : '|---|---|';
  return [formatLine('flag', 'default', 'description'), rule, ...lines].join('\n');
}

export function escapeMarkdown(text: string): string {
  return text.replace(/[|<*[\\]/g, '\\$&').replace(/\s+/g, ' ');
}
