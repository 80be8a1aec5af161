import type { ExecPlugin } from '@wherry/client';
import { array, bool, CliError, defineCommand, string } from '@wherry/command-line';
import { pemFields } from './set-entries.ts';
import {
  updateKubeconfigFile,
  kubeconfigFilePaths,
  findKubeconfigToChange,
  requireOneName,
} from './kubeconfig-files.ts';
import { hasKubeconfigEntry, setKubeconfigEntry } from './kubeconfig-entries.ts';

export const setCredentials = defineCommand({
  name: 'set-credentials',
  summary: 'Set a user entry in kubeconfig',
  usage: 'NAME [--client-certificate=path] [--client-key=path] [--token=bearer_token] [--exec-command=command]',
  flags: {
    'auth-provider': string('Auth provider for the user entry in kubeconfig'),
    'auth-provider-arg': array("'key=value' arguments for the auth provider"),
    'client-certificate': string('Path to client-certificate file for the user entry in kubeconfig'),
    'client-key': string('Path to client-key file for the user entry in kubeconfig'),
    'embed-certs': bool('Embed client cert/key for the user entry in kubeconfig'),
    'exec-api-version': string('API version of the exec credential plugin for the user entry in kubeconfig'),
    'exec-arg': array('New arguments for the exec credential plugin command for the user entry in kubeconfig'),
    'exec-command': string('Command for the exec credential plugin for the user entry in kubeconfig'),
    'exec-env': array("'key=value' environment values for the exec credential plugin"),
    'exec-interactive-mode': string('InteractiveMode of the exec credentials plugin for the user entry in kubeconfig'),
    'exec-provide-cluster-info': bool(
      'ProvideClusterInfo of the exec credentials plugin for the user entry in kubeconfig',
    ),
    password: string('password for the user entry in kubeconfig'),
    token: string('token for the user entry in kubeconfig'),
    username: string('username for the user entry in kubeconfig'),
  },
  run: async (invocation) => {
    const { flags } = invocation;
    const name = requireOneName(invocation);
    const methods = [
      ...(flags.token ? ['--token'] : []),
      ...(flags.username || flags.password ? ['--username/--password'] : []),
    ];
    if (methods.length > 1)
      throw new CliError(
        `you cannot specify more than one authentication method at the same time: ${methods.join(', ')}`,
      );
    const embed = flags['embed-certs'];
    if (embed && !flags['client-certificate'] && !flags['client-key'])
      throw new CliError('you must specify a --client-certificate or --client-key to embed');
    const fields = {
      ...(await pemFields(invocation, 'client-certificate', flags['client-certificate'], embed)),
      ...(await pemFields(invocation, 'client-key', flags['client-key'], embed)),
      // A user has either a token or a user name with a password, so setting one removes the other.
      token: flags.token || (flags.username || flags.password ? '' : undefined),
      username: flags.username || (flags.token ? '' : undefined),
      password: flags.password || (flags.token ? '' : undefined),
    };
    const path = await findKubeconfigToChange(await kubeconfigFilePaths(invocation), (file) =>
      hasKubeconfigEntry(file, 'users', name),
    );
    await updateKubeconfigFile(path, (file) => {
      const user = file.users?.find((entry) => entry.name === name)?.user;
      const exec = execPlugin(user?.exec ?? undefined, flags);
      const provider = authProvider(user?.['auth-provider'], flags['auth-provider'], flags['auth-provider-arg']);
      return setKubeconfigEntry(file, 'users', name, {
        ...fields,
        ...(exec ? { exec } : {}),
        ...(provider ? { 'auth-provider': provider } : {}),
      });
    });
    invocation.out(`User ${JSON.stringify(name)} set.\n`);
  },
});

interface ExecFlags {
  readonly 'exec-api-version': string;
  readonly 'exec-arg': readonly string[];
  readonly 'exec-command': string;
  readonly 'exec-env': readonly string[];
  readonly 'exec-interactive-mode': string;
  readonly 'exec-provide-cluster-info': boolean;
}

/** Merges the --exec flags into the credential plugin of a user. Returns undefined if no command is set. */
function execPlugin(before: ExecPlugin | undefined, flags: ExecFlags): ExecPlugin | undefined {
  const command = flags['exec-command'] || before?.command;
  if (!command) return undefined;
  const env = new Map((before?.env ?? []).map(({ name, value }) => [name, value]));
  applyKeyValues(env, flags['exec-env']);
  const variables = [...env].map(([name, value]) => ({ name, value }));
  return {
    ...before,
    command,
    args: flags['exec-arg'].length > 0 ? [...flags['exec-arg']] : (before?.args ?? null),
    env: variables.length > 0 ? variables : null,
    ...(flags['exec-api-version'] ? { apiVersion: flags['exec-api-version'] } : {}),
    ...(flags['exec-interactive-mode'] ? { interactiveMode: flags['exec-interactive-mode'] } : {}),
    provideClusterInfo: flags['exec-provide-cluster-info'] || (before?.provideClusterInfo ?? false),
  };
}

/** Applies `key=value`, which sets a value, and `key-`, which removes it. */
function applyKeyValues(values: Map<string, string>, changes: readonly string[]): void {
  for (const change of changes) {
    const equals = change.indexOf('=');
    if (equals > 0) values.set(change.slice(0, equals), change.slice(equals + 1));
    else if (equals < 0 && change.endsWith('-')) values.delete(change.slice(0, -1));
  }
}

function authProvider(before: unknown, name: string, args: readonly string[]): object | undefined {
  const old = before as { name?: string; config?: Record<string, string> | null } | null | undefined;
  if (!name && (!old || args.length === 0)) return undefined;
  const config = new Map(Object.entries(old?.config ?? {}));
  applyKeyValues(config, args);
  return { name: name || old?.name, config: config.size > 0 ? Object.fromEntries(config) : null };
}
