import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Metafile } from 'esbuild';

interface BundledPackage {
  readonly name: string;
  readonly version: string;
  /** License of the package as an SPDX expression. */
  readonly license: string;
  /** Contents of the package's license and notice files. */
  readonly texts: readonly string[];
}

const heading = `Wherry contains code of the following npm packages. Each license text is printed once, below the packages
that it applies to.`;
const rule = '='.repeat(80);
/** Copyright lines, except the one with placeholders in the appendix of the Apache license. */
const isCopyright = /^copyright\b(?!.*[[{]yyyy)/i;
const isHead = /^\s*(copyright\b.*|\(?(the )?(mit|isc) license( \((mit|isc)\))?\)?|)\s*$/i;

/** Returns the notices of all packages whose code is in the outputs of builds that ran in the folder `root`. */
export function readLicenseNotices(root: string, metafiles: readonly Metafile[]): string {
  return formatLicenseNotices(bundledPackageFolders(metafiles).map((folder) => readPackage(join(root, folder))));
}

/** Lists the folders of the packages whose code is in the outputs of a build, in order. */
export function bundledPackageFolders(metafiles: readonly Metafile[]): string[] {
  const folders = new Set<string>();
  for (const { outputs } of metafiles)
    for (const { inputs } of Object.values(outputs))
      for (const [path, { bytesInOutput }] of Object.entries(inputs)) {
        // For nested packages, the innermost one contains the file.
        const folder = /^(.*\bnode_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(path)?.[1];
        if (folder !== undefined && bytesInOutput > 0) folders.add(folder);
      }
  return [...folders].toSorted();
}

/** @throws {Error} for a package that does not name its license */
function readPackage(folder: string): BundledPackage {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as BundledPackage;
  if (typeof license !== 'string') throw new Error(`${folder}/package.json does not name a license`);
  // A package with native code has the licenses of its libraries in their folders.
  const files = globSync('**/{licen[cs]e,LICEN[CS]E,Licen[cs]e,COPYING,NOTICE}{,.*,-*}', {
    cwd: folder,
    exclude: (file) => /(^|[\\/])node_modules$|\.[cm]?[jt]s$/.test(file),
  });
  return { name, version, license, texts: files.toSorted().map((file) => readFileSync(join(folder, file), 'utf8')) };
}

/** Returns the notices of all packages. Texts that differ only in their copyright lines are printed once. */
export function formatLicenseNotices(packages: readonly BundledPackage[]): string {
  const sections = new Map<string, { owners: string[]; body: string }>();
  for (const { name, version, license, texts } of packages)
    for (const text of texts.length > 0 ? texts : ['']) {
      const { copyright, body } = split(text);
      const key = `${license} ${body.replaceAll(/\s+/g, ' ')}`;
      const section = sections.get(key) ?? { owners: [], body };
      section.owners.push([`${name} ${version} (${license})`, ...copyright.map((line) => `  ${line}`)].join('\n'));
      sections.set(key, section);
    }
  const printed = sections
    .values()
    .map(({ owners, body }) => [rule, ...owners, ...(body === '' ? [] : ['', body])].join('\n'));
  return `${[heading, ...printed].join('\n\n')}\n`;
}

/** Splits a license text into its copyright lines and its terms. */
function split(text: string): { copyright: string[]; body: string } {
  const [terms = '', appendix = ''] = text
    .replaceAll('\r', '')
    .trim()
    .split(/(?<=\n.*END OF TERMS AND CONDITIONS)\n/);
  const lines = terms.split('\n');
  const start = lines.findIndex((line) => !isHead.test(line));
  const head = start === -1 ? lines : lines.slice(0, start);
  return {
    copyright: [...head, ...appendix.split('\n')].map((line) => line.trim()).filter((line) => isCopyright.test(line)),
    body: start === -1 ? '' : lines.slice(start).join('\n'),
  };
}
