import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, normalize } from 'node:path';
import { runProgram } from '@wherry/basics';
import ts from 'typescript';
import { importSpecifier, relativePath } from './paths.ts';
import { SchemaTypes } from './schema-types.ts';

const options: ts.CompilerOptions = {
  module: ts.ModuleKind.NodeNext,
  moduleResolution: ts.ModuleResolutionKind.NodeNext,
  allowImportingTsExtensions: true,
};

export interface DeclarationOptions {
  /** Path of the repository. */
  readonly root: string;
  /** Sources whose declarations the package exports. */
  readonly modules: readonly string[];
  /** Folder to which the declarations are written. */
  readonly folder: string;
}

/**
 * Writes the declarations of the given modules and of everything that they import. Users install only one package, so
 * imports of workspace packages become relative paths, and declarations of third-party packages are copied. All of them
 * are CommonJS, like the entry points, because a CommonJS program cannot import the declarations of ES modules.
 */
export async function writeDeclarations({ root, modules, folder }: DeclarationOptions): Promise<void> {
  const emitted = mkdtempSync(join(tmpdir(), 'wherry-declarations-'));
  try {
    const project = join(root, 'apps/npm-package/tsconfig.declarations.json');
    const compiler = join(root, 'node_modules/typescript-7/bin/tsc');
    await runProgram(process.execPath, [compiler, '-p', project, '--outDir', emitted], { timeoutMs: 600_000 });
    const texts = new Map<string, string>();
    const schemaTypes = new SchemaTypes();
    for (const source of findImportedSources(modules, (path) => readDeclarations(root, emitted, path))) {
      const text = readDeclarations(root, emitted, source);
      texts.set(source, text);
      if (!isDeclaration(source)) await schemaTypes.add(source, text);
    }
    for (const [source, text] of texts) {
      const target = join(folder, targetPath(root, source));
      const pathOf = (imported: string): string => importPath(target, join(folder, targetPath(root, imported)));
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, rewriteImports(schemaTypes.shorten(source, text), source, pathOf));
    }
    writeFileSync(join(folder, 'package.json'), '{ "type": "commonjs" }\n');
  } finally {
    rmSync(emitted, { recursive: true });
  }
}

/** Returns the given modules and all sources that their declarations import, directly or indirectly. */
function findImportedSources(modules: readonly string[], textOfSource: (source: string) => string): Set<string> {
  const sources = new Set(modules);
  for (const source of sources) {
    rewriteImports(textOfSource(source), source, (imported) => {
      sources.add(imported);
      return imported;
    });
  }
  return sources;
}

/**
 * Reads the declarations of a source. TypeScript has written them to the directory `emitted`, except those of
 * third-party packages, whose sources are declaration files already.
 */
function readDeclarations(root: string, emitted: string, source: string): string {
  const file = isDeclaration(source) ? source : join(emitted, declarationPath(relativePath(root, source)));
  return readFileSync(file, 'utf8');
}

/** Replaces the names of imported modules with the result of `pathOf`, except those of Node's built-in modules. */
function rewriteImports(text: string, source: string, pathOf: (imported: string) => string): string {
  let result = '';
  let end = 0;
  for (const { fileName, pos } of ts.preProcessFile(text, true, true).importedFiles) {
    if (isBuiltin(fileName)) continue;
    const start = text.indexOf(fileName, pos);
    result += text.slice(end, start) + pathOf(resolve(fileName, source));
    end = start + fileName.length;
  }
  return result + text.slice(end);
}

function resolve(specifier: string, source: string): string {
  const mode = ts.getImpliedNodeFormatForFile(source, undefined, ts.sys, options);
  const { resolvedModule } = ts.resolveModuleName(specifier, source, options, ts.sys, undefined, undefined, mode);
  if (resolvedModule === undefined) throw new Error(`${source} imports ${specifier}, which has no declarations`);
  // TypeScript writes slashes on Windows too.
  return normalize(resolvedModule.resolvedFileName);
}

/** Returns the path of a declaration file in the package. */
function targetPath(root: string, source: string): string {
  const path = relativePath(root, source).replace(/^(.*\/)?node_modules\//, 'external/');
  return path.startsWith('external/') ? path.replace(/\.d\.[cm]?ts$/, '.d.cts') : declarationPath(path);
}

function isDeclaration(source: string): boolean {
  return /\.d\.[cm]?ts$/.test(source);
}

function declarationPath(path: string): string {
  return path.replace(/\.ts$/, '.d.ts');
}

/** Returns the path for an import, which must name the JavaScript file that the declaration describes. */
function importPath(from: string, to: string): string {
  return importSpecifier(from, to).replace(/\.d\.(c?)ts$/, '.$1js');
}
