import { shellWord } from '@wherry/basics/shell-word';

export interface ObjectName {
  readonly group: string;
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
}

/** Returns a kubectl command line. Its arguments are quoted for a POSIX shell. */
export function kubectlCommand(words: readonly string[]): string {
  return ['kubectl', ...words].map(shellWord).join(' ');
}

/** Returns an object as kubectl names it: `deployment/web`, or `widget.example.com/web` for custom resources. */
export function kubectlName({ group, kind, name }: ObjectName): string {
  return `${kubectlType({ group, kind })}/${name}`;
}

export function kubectlType({ group, kind }: Pick<ObjectName, 'group' | 'kind'>): string {
  const isBuiltIn = !group.includes('.') || group.endsWith('.k8s.io');
  return isBuiltIn ? kind.toLowerCase() : `${kind.toLowerCase()}.${group}`;
}

export function namespaceFlag({ namespace }: Pick<ObjectName, 'namespace'>): readonly string[] {
  return namespace === undefined || namespace === '' ? [] : ['-n', namespace];
}
