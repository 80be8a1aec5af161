import { hash } from 'node:crypto';
import { type Entry, scanFolder } from './scan-folder.ts';

const linkBuckets = 4096;
const maxChangedFiles = 50_000;
const maxChangedBytes = 2 * 2 ** 20;

/** JSON needs up to six bytes for one byte of a path. */
export const maxSurveyBytes = 7 * maxChangedBytes;

/** A description of a folder whose size has a limit. Sizes count a file with several hard links once. */
export interface Survey {
  entries: number;
  inodes: number;
  diskBytes: number;
  /** The length of all regular files, with their holes. */
  sizeBytes: number;
  holeBytes: number;
  /** Checksums of the paths and link counts of hard links, by `linkBucketOf()`. */
  linkSums: number[];
  /** The files that need verification, or null if they are too many to list. */
  changed: string[] | null;
}

export interface SourceSurvey extends Survey {
  /** The mark of a moment before the survey. */
  mark: string;
}

export async function surveyFolder(
  path: string,
  signal: AbortSignal,
  isChanged: (entry: Entry) => boolean,
): Promise<Survey> {
  const linkSums = new Array<number>(linkBuckets).fill(0);
  const survey: Survey = { entries: 0, inodes: 0, diskBytes: 0, sizeBytes: 0, holeBytes: 0, linkSums, changed: [] };
  let changedBytes = 0;
  await scanFolder(path, signal, (entry) => {
    count(survey, entry);
    if (!isChanged(entry) || !entry.isFile || survey.changed === null) return;
    // Without the copy, each path would keep a whole chunk of the scan in memory.
    survey.changed.push(structuredClone(entry.path));
    changedBytes += entry.path.length;
    if (survey.changed.length > maxChangedFiles || changedBytes > maxChangedBytes) survey.changed = null;
  });
  return survey;
}

export function linkBucketOf(path: string): number {
  return checksumOf(path) % linkBuckets;
}

export function parseSourceSurvey(text: string): SourceSurvey {
  const survey: SourceSurvey = { ...JSON.parse(text) };
  const { entries, inodes, diskBytes, sizeBytes, holeBytes, linkSums, changed, mark } = survey;
  const hasNumbers = [entries, inodes, diskBytes, sizeBytes, holeBytes].every((n) => Number.isFinite(n) && n >= 0);
  const hasLists = Array.isArray(linkSums) && (changed === null || Array.isArray(changed));
  const hasMark = typeof mark === 'string' && /^[\w-]{0,64}$/.test(mark);
  if (!hasNumbers || !hasLists || !hasMark) throw new Error('the source node sent invalid data');
  return survey;
}

function count(survey: Survey, { path, isFile, links, sizeBytes, diskBytes }: Entry): void {
  survey.entries += 1;
  survey.inodes += 1 / links;
  survey.diskBytes += diskBytes / links;
  if (isFile) {
    survey.sizeBytes += sizeBytes / links;
    survey.holeBytes += Math.max(0, sizeBytes - diskBytes) / links;
  }
  if (links > 1) {
    const bucket = linkBucketOf(path);
    survey.linkSums[bucket] = (survey.linkSums[bucket] ?? 0) ^ checksumOf(`${links} ${path}`);
  }
}

function checksumOf(text: string): number {
  return hash('sha256', text, 'buffer').readUInt32BE();
}
