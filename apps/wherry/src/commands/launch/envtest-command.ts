import { createHash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { writeFileAtomically, shellWord } from '@wherry/basics';
import { programPath } from '@wherry/bundle/program-path';
import { CliError, fileErrorReason, string, UsageError } from '@wherry/command-line';
import { defineClusterCommand } from '../needs/define.ts';

export const envtestCommand = defineClusterCommand({
  name: 'envtest',
  summary: "Print a folder for KUBEBUILDER_ASSETS, so that Go's envtest runs on Wherry",
  usage: '[flags]',
  description: `Write the programs kube-apiserver, etcd and kubectl to a folder, and print its path.

The programs take the flags that the envtest package of controller-runtime passes, and run this installation of Wherry.
As in envtest, no controllers run. Set WHERRY_ENVTEST_CONTROLLERS=gc in the environment of the tests for garbage
collection and the deletion of namespaces, or WHERRY_ENVTEST_CONTROLLERS=all for all controllers, the scheduler and
simulated nodes.`,
  examples: `# Run the tests of an operator
KUBEBUILDER_ASSETS="$(wherry envtest)" go test ./...

# Run them with garbage collection
WHERRY_ENVTEST_CONTROLLERS=gc KUBEBUILDER_ASSETS="$(wherry envtest)" go test ./...`,
  flags: { 'bin-dir': string("The folder to write the programs to. Defaults to a folder in the user's cache.") },
  needs: [],
  run: async ({ args, flags, io, out }) => {
    if (args.length > 0) throw new UsageError(`accepts no arguments, received ${args.length}`);
    const installation = {
      node: process.execPath,
      envtest: programPath('envtest'),
      wherry: programPath('wherry'),
      compileCache: io.env['NODE_COMPILE_CACHE'],
    };
    // Each installation has its own folder, so that projects with different versions can be tested at the same time.
    const id = createHash('sha256').update(JSON.stringify(installation)).digest('hex').slice(0, 12);
    const cache = io.env['XDG_CACHE_HOME'] || join(homedir(), '.cache');
    const folder = resolve(io.cwd, flags['bin-dir'] || join(cache, 'wherry', 'envtest', id));
    try {
      await mkdir(folder, { recursive: true });
      for (const [name, text] of launcherFiles(installation, process.platform))
        await writeFileAtomically(join(folder, name), text, { mode: 0o755 });
    } catch (error) {
      throw new CliError(`cannot write to ${folder}: ${fileErrorReason(error)}; choose another folder with --bin-dir`);
    }
    out(`${folder}\n`);
  },
});

/** The absolute paths of an installation. Tests often run with another Node on PATH, or with none. */
export interface Installation {
  readonly node: string;
  readonly envtest: string;
  readonly wherry: string;
  readonly compileCache: string | undefined;
}

/** Returns the names and contents of the scripts that envtest starts. */
export function launcherFiles(installation: Installation, platform: NodeJS.Platform): [name: string, text: string][] {
  const { node, envtest, wherry, compileCache = '' } = installation;
  const commands = {
    'kube-apiserver': [node, envtest, 'kube-apiserver'],
    etcd: [node, envtest, 'etcd'],
    kubectl: [node, wherry],
  };
  return Object.entries(commands).map(([name, command]) =>
    platform === 'win32' ? [`${name}.cmd`, batchFile(command, compileCache)] : [name, script(command, compileCache)],
  );
}

/** The shell passes on the ID of its parent, because the parent may end before Node has started. */
function script(command: readonly string[], compileCache: string): string {
  return [
    '#!/bin/sh',
    `export WHERRY_ENVTEST_PARENT_PID=$PPID NODE_COMPILE_CACHE=${shellWord(compileCache)}`,
    `exec ${command.map(shellWord).join(' ')} "$@"`,
    '',
  ].join('\n');
}

function batchFile(command: readonly string[], compileCache: string): string {
  const quote = (text: string): string => `"${text.replaceAll('%', '%%')}"`;
  return [
    '@setlocal',
    `@set ${quote(`NODE_COMPILE_CACHE=${compileCache}`)}`,
    `@${command.map(quote).join(' ')} %*`,
    '',
  ].join('\r\n');
}
