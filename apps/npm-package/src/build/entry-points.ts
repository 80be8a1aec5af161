import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/**
 * Writes a CommonJS entry point for each module of `dist/lib`. Each entry point checks the version of Node before it
 * loads the module. An ES module could not do this, because an older Node would parse all imports first and report a
 * syntax error.
 */
export async function writeEntryPoints(dist: string, names: readonly string[]): Promise<void> {
  for (const name of names) {
    const exported = Object.keys((await import(pathToFileURL(join(dist, `lib/${name}.mjs`)).href)) as object);
    writeFileSync(join(dist, `${name}.cjs`), entryPoint(name, exported));
    writeFileSync(join(dist, `${name}.d.cts`), declaration(name));
  }
}

/** Returns the source of an entry point. Its last line never runs, but Node reads the export names from it. */
function entryPoint(name: string, exported: readonly string[]): string {
  return [
    "'use strict';",
    "require('./check-node.cjs');",
    `if (process.env.JEST_WORKER_ID) module.exports = require('./require-outside-jest.cjs')('./lib/${name}.mjs');`,
    `else module.exports = require('./lib/${name}.mjs');`,
    `0 && (module.exports = { ${exported.join(', ')} });`,
    '',
  ].join('\n');
}

function declaration(name: string): string {
  return `/// <reference types="node" />\nexport * from './types/apps/npm-package/src/${name}.js';\n`;
}
