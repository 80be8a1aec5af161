import { secrets } from '@wherry/api';
import {
  bool,
  CliError,
  type CommandSpec,
  duration,
  isStatusReason,
  list,
  string,
  UsageError,
  alignColumns,
  shortDuration,
} from '@wherry/command-line';
import { stringify } from 'yaml';
import { validateCertificateKey } from '../../certs/bootstrap/certificates-secret.ts';
import { buildJoinCommand } from '../../certs/bootstrap/join-instructions.ts';
import {
  createBootstrapToken,
  defaultBootstrapTokenGroup,
  generateBootstrapToken,
  parseBootstrapToken,
  parseBootstrapTokenSecret,
  bootstrapTokenIdPattern,
  bootstrapTokenNamespace,
  bootstrapTokenPattern,
  bootstrapTokenSecretName,
  bootstrapTokenType,
  type BootstrapTokenDetails,
} from '../../certs/bootstrap/token.ts';
import { homeFlag } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

const dayMs = 86_400_000;

const createCommand = defineClusterCommand({
  name: 'create',
  summary: 'Create a bootstrap token on the server',
  usage: '[TOKEN] [flags]',
  description: `Create a bootstrap token, with which other hosts can join the cluster.

TOKEN must have the format "[a-z0-9]{6}.[a-z0-9]{16}". If it is omitted, a random token is generated.`,
  examples: `# Print the command with which a worker joins
wherry token create --print-join-command

# Print the command with which a control plane joins; "wherry certs upload" prints the key
wherry token create --print-join-command --certificate-key=KEY`,
  flags: {
    ...homeFlag,
    ttl: duration('Lifetime of the token (e.g. 1s, 2m, 3h); 0 for no expiration', dayMs),
    usages: list('Purposes that the token can be used for: signing, authentication (default: both)'),
    groups: list(`Groups that the token authenticates as (default: ${defaultBootstrapTokenGroup})`),
    description: string('Human-readable description of the purpose of the token'),
    'print-join-command': bool('Print the complete "wherry join" command instead of only the token'),
    'certificate-key': string(
      'Key of the uploaded certificates; with --print-join-command, prints the command for joining as a control plane',
    ),
  },
  needs: ({ flags }) => [flags['print-join-command'] ? 'joinable-api' : 'admin-api'],
  checkArguments: ({ args, flags }) => {
    if (args.length > 1) throw new UsageError(`accepts at most 1 arg(s), received ${args.length}`);
    const certificateKey = flags['certificate-key'] || undefined;
    if (certificateKey !== undefined && !flags['print-join-command'])
      throw new UsageError('--certificate-key can only be used with --print-join-command');
    if (certificateKey !== undefined) validateCertificateKey(certificateKey);
    if (args[0] !== undefined) parseBootstrapToken(args[0]);
  },
  run: async (invocation) => {
    const { args, flags, changed, out } = invocation;
    const certificateKey = flags['certificate-key'] || undefined;
    const client = await invocation.session.client();
    const token = await createBootstrapToken(client, {
      token: args[0] ?? generateBootstrapToken(),
      ttlMs: flags.ttl,
      usages: changed('usages') ? flags.usages : ['signing', 'authentication'],
      groups: changed('groups') ? flags.groups : [defaultBootstrapTokenGroup],
      description: flags.description,
    });
    out(`${flags['print-join-command'] ? await buildJoinCommand(client, { token, certificateKey }) : token}\n`);
  },
});

const listCommand = defineClusterCommand({
  name: 'list',
  summary: 'List the bootstrap tokens on the server',
  usage: '[flags]',
  flags: { ...homeFlag, output: string('Output format: text, json or yaml', 'text', { short: 'o' }) },
  needs: ['admin-api'],
  checkArguments: ({ flags: { output } }) => {
    if (!['text', 'json', 'yaml'].includes(output))
      throw new UsageError(`invalid output format: ${JSON.stringify(output)}; allowed formats are: text, json, yaml`);
  },
  run: async (invocation) => {
    const { flags, out, err, io } = invocation;
    const { output } = flags;
    const client = await invocation.session.client();
    const fieldSelector = `type=${bootstrapTokenType}`;
    const { items } = await client.resource(secrets).list({ namespace: bootstrapTokenNamespace, fieldSelector });
    const tokens = items.flatMap((secret) => {
      const token = parseBootstrapTokenSecret(secret);
      if (token === undefined)
        err(`Secret ${JSON.stringify(secret.metadata.name)} is not a valid bootstrap token and is not listed\n`);
      return token === undefined ? [] : [token];
    });
    if (output === 'text') out(formatTokenTable(tokens, io.now().getTime()));
    else if (output === 'json')
      for (const token of tokens) out(`${JSON.stringify(toKubeadmBootstrapToken(token), null, 4)}\n`);
    else out(tokens.map((token) => stringify(toKubeadmBootstrapToken(token))).join('---\n'));
  },
});

const deleteCommand = defineClusterCommand({
  name: 'delete',
  summary: 'Delete bootstrap tokens on the server',
  usage: 'TOKEN ... [flags]',
  description:
    'Delete bootstrap tokens. Each TOKEN is a complete token, or only its ID, which is the part before the dot.',
  flags: homeFlag,
  needs: ['admin-api'],
  checkArguments: ({ args }) => void tokenIdsOf(args),
  run: async (invocation) => {
    const { args, out } = invocation;
    const client = await invocation.session.client();
    for (const id of tokenIdsOf(args)) {
      try {
        await client.resource(secrets).delete(bootstrapTokenSecretName(id), { namespace: bootstrapTokenNamespace });
      } catch (error) {
        if (!isStatusReason(error, 'NotFound')) throw error;
        throw new CliError(`failed to delete bootstrap token ${JSON.stringify(id)}: no such token`);
      }
      out(`bootstrap token ${JSON.stringify(id)} deleted\n`);
    }
  },
});

function tokenIdsOf(args: readonly string[]): string[] {
  const idPattern = bootstrapTokenIdPattern.source;
  const pattern = bootstrapTokenPattern.source;
  if (args.length === 0)
    throw new UsageError(
      `missing argument; 'token delete' is missing token of form ${JSON.stringify(idPattern)} or ${JSON.stringify(pattern)}`,
    );
  return args.map((text) => {
    const id = bootstrapTokenIdPattern.test(text) ? text : bootstrapTokenPattern.exec(text)?.[1];
    if (id === undefined)
      throw new CliError(`given token didn't match pattern ${JSON.stringify(idPattern)} or ${JSON.stringify(pattern)}`);
    return id;
  });
}

const generateCommand = defineClusterCommand({
  name: 'generate',
  summary: 'Generate and print a random bootstrap token, without creating it on the server',
  usage: '',
  flags: {},
  needs: [],
  run: async ({ out }) => {
    out(`${generateBootstrapToken()}\n`);
    return Promise.resolve();
  },
});

export const tokenCommand: CommandSpec = {
  name: 'token',
  summary: 'Manage the bootstrap tokens that hosts use to join the cluster',
  usage: 'SUBCOMMAND',
  description: `Manage bootstrap tokens, which establish trust between the cluster and a host that joins it.

The joining host uses the token to verify the ConfigMap cluster-info, which is signed with it, and to authenticate at the
apiserver when it requests its certificates. Tokens are stored as Secrets of type bootstrap.kubernetes.io/token in the
namespace kube-system.`,
  flags: {},
  subcommands: [createCommand, listCommand, deleteCommand, generateCommand],
};

/** Formats tokens as the table of `kubeadm token list`. */
function formatTokenTable(tokens: readonly BootstrapTokenDetails[], nowMs: number): string {
  const lines = [['TOKEN', 'TTL', 'EXPIRES', 'USAGES', 'DESCRIPTION', 'EXTRA GROUPS']];
  for (const token of tokens) {
    const { id, secret, expiresAtMs, usages, description, groups } = token;
    lines.push([
      `${id}.${secret}`,
      expiresAtMs === undefined
        ? '<forever>'
        : shortDuration(Number.isNaN(expiresAtMs) ? -Infinity : expiresAtMs - nowMs),
      formatTime(expiresAtMs) ?? '<never>',
      orNone(usages.join(',')),
      orNone(withoutControlCharacters(description)),
      orNone(groups.join(',')),
    ]);
  }
  return alignColumns(lines.map((cells) => `${cells.join('\t')}\n`).join(''), { minWidth: 10, padding: 3 });
}

/** Returns a token as an object of kubeadm's API group output.kubeadm.k8s.io. */
function toKubeadmBootstrapToken(token: BootstrapTokenDetails): Record<string, unknown> {
  const { id, secret, description, expiresAtMs, usages, groups } = token;
  return {
    kind: 'BootstrapToken',
    apiVersion: 'output.kubeadm.k8s.io/v1alpha3',
    token: `${id}.${secret}`,
    ...(description === '' ? {} : { description }),
    ...(expiresAtMs === undefined ? {} : { expires: formatTime(expiresAtMs) }),
    ...(usages.length === 0 ? {} : { usages }),
    ...(groups.length === 0 ? {} : { groups }),
  };
}

function formatTime(ms: number | undefined): string | undefined {
  if (ms === undefined) return undefined;
  return Number.isNaN(ms) ? '<invalid>' : new Date(ms).toISOString().replace('.000Z', 'Z');
}

function orNone(text: string): string {
  return text === '' ? '<none>' : text;
}

/** Removes control characters. Descriptions are written by other users, and must not change the terminal. */
function withoutControlCharacters(text: string): string {
  // oxlint-disable-next-line no-control-regex
  return text.replace(/[\u0000-\u001f\u007f-\u009f]+/g, ' ');
}
