/**
 * Replaces ages, because they change between two commands. The spaces after them may change too. Ages in minutes
 * look like amounts of CPU, so scenarios must use amounts of at least 100m, which are kept.
 */
export function hideAges(text: string): string {
  return text.replaceAll(/(?<=^|\s)(\d+m?\d*s|\d{1,2}m)(?=\s|$)/g, 'AGE').replaceAll(/\bAGE {2,}/g, 'AGE  ');
}
