import { shellWord } from '@wherry/basics';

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
