import { shellWord } from '@wherry/basics';
import { typedCommand } from '@wherry/bundle/typed-command';

/** Explains how to use a simulated cluster that runs until its command ends. */
export function describeAccess(kubeconfig: string, dashboard: string): string {
  const isWindows = process.platform === 'win32';
  const path = isWindows ? `'${kubeconfig.replaceAll("'", "''")}'` : shellWord(kubeconfig);
  return `The dashboard is at ${dashboard}

To use the cluster in another terminal, with this command or with kubectl:
  ${isWindows ? `$env:KUBECONFIG = ${path}` : `export KUBECONFIG=${path}`}
  ${typedCommand()} get nodes

Press Ctrl+C to stop it.
`;
}
