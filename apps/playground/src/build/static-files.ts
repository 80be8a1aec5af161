import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { explainOwnError } from '@wherry/command-line/explain-error';
import type { Command } from 'commander';
import { checkoutRoot } from './replacements.ts';
import { serve, type Files } from './serve.ts';

export type { Files };

/** Runs `program` as the command scripts/NAME, which writes the result of `build` into a folder and serves it. */
export async function runBuildCommand(program: Command, name: string, build: () => Promise<Files>): Promise<void> {
  await program
    .name(`scripts/${name}`)
    .argument('[folder]', `The folder for the files (default: .${name} in the checkout)`)
    .option('--port <number>', 'The port; 0 selects a free one', Number, 8266)
    .option('--no-serve', 'Only build the folder')
    .action(async (given: string | undefined, options: { port: number; serve: boolean }) => {
      const folder = resolve(given ?? join(checkoutRoot, `.${name}`));
      const files = await build();
      await write(files, folder, name);
      console.log(`The files are in ${folder}. Any web server can serve them.`);
      if (options.serve) console.log(`Open http://127.0.0.1:${await serve(files, options.port)}/ (Ctrl-C stops).`);
    })
    .parseAsync()
    .catch((error: unknown) => program.error(explainOwnError(error, program.opts()).trimEnd()));
}

/** Fills an empty folder, or replaces an earlier build. */
async function write(files: Files, folder: string, name: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  const own = new Set(files.keys().map((path) => path.replace(/\/.*/, '')));
  const found = new Set((await readdir(folder)).filter((entry) => !entry.startsWith('.')));
  if (found.size > 0 && !found.isSupersetOf(own))
    throw new Error(`${folder} contains other files than a ${name}. Choose an empty folder`);
  for (const entry of own) await rm(join(folder, entry), { recursive: true, force: true });
  for (const [path, content] of files) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), content);
  }
}
