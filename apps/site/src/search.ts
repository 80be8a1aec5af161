import type { DefaultTheme } from 'vitepress';
import type { Group } from './contents.ts';
import { homePage, indexPage, projectPages, routeOf } from './pages.ts';
import { sourceOf } from './links.ts';

/** VitePress indexes the text below each heading on its own. */
interface Section {
  /** The route of the page, and the anchor. */
  readonly id: string;
  readonly title: string;
  /** The headings above this one. The first section of a page has none. */
  readonly titles: readonly string[];
  readonly text: string;
}

/**
 * Ranks headings above text, a page above a section, and guides above pages that mention every subject.
 *
 * VitePress sends the source of these functions to the browser, so they cannot use names from outside themselves.
 * The exceptions are `_render`, `extractField` and `formsOf`, which run only during the build.
 */
export function searchOptions(groups: readonly Group[]): DefaultTheme.LocalSearchOptions {
  return {
    _render: (text, env, markdown) =>
      [homePage, indexPage].includes(sourceOf(env)) ? '' : markdown.renderAsync(text, env),
    miniSearch: {
      options: {
        // The type of these options lacks the two lists, although VitePress passes them on.
        ...fieldLists,
        extractField: (section: Section, field) => fieldsOf(section, groups)[field] as string,
        tokenize: wordsOf,
        processTerm: formsOf,
      },
      searchOptions: {
        processTerm: stem,
        combineWith: 'AND',
        boost: { title: 5, summary: 3, titles: 1, text: 1.5 },
        boostDocument: (_id, _term, stored) => Number(stored?.['weight']),
        // Short words such as CA and IP resemble too many others.
        prefix: (term) => term.length > 2,
        fuzzy: (term) => (term.length > 6 ? 1 : 0),
      },
    },
  };
}

const fieldLists = { fields: ['title', 'titles', 'summary', 'text'], storeFields: ['title', 'titles', 'weight'] };

function fieldsOf(section: Section, groups: readonly Group[]): Record<string, unknown> {
  for (const group of groups) {
    const entry = group.entries.find(({ file }) => section.id.startsWith(routeOf(file)));
    if (!entry) continue;
    const isGuide = group.title !== 'Reference' && !Object.hasOwn(projectPages, entry.file);
    const weight = isGuide ? 1 : 0.4;
    if (section.titles.length > 0) return { ...section, weight };
    return { ...section, summary: `${entry.title} ${entry.description}`, weight: weight * 1.25 };
  }
  throw new Error(`${indexPage} has no line for ${section.id}`);
}

/** A flag such as --max-pods counts as a word too, so that a search for it finds only sections that have it. */
function wordsOf(text: string): string[] {
  const words = text.match(/[\p{L}\p{N}]+/gu) ?? [];
  const flags = text.match(/--\w[\w-]*/g) ?? [];
  return [...words, ...flags];
}

/** The index also has the whole word, which a half-typed query such as "rotati" needs. */
function formsOf(word: string): string[] {
  const root = stem(word);
  return root ? [...new Set([root, word.toLowerCase()])] : [];
}

/** Gives "rotate", "rotating" and "rotations" one form, and drops the words that only make a query a sentence. */
function stem(word: string): string | null {
  const term = word.toLowerCase();
  if (/^(an?|the|how|do|i|my|to|of|is)$/.test(term)) return null;
  const singular = term.replace(/(?<=...)ies$/, 'y').replace(/(?<=..[^s])s$/, '');
  return singular.replace(/(?<=....)(ing|ion|ed|e)$/, '');
}
