import { join } from 'node:path';
import type { RestClient } from '@wherry/client';
import { loadHostKubeconfig } from '@wherry/client/host-kubeconfig';
import {
  CliError,
  type CommandSpec,
  duration,
  type Invocation,
  list,
  type Session,
  string,
  UsageError,
} from '@wherry/command-line';
import { addUser, readClusterAuthorities } from '../../certs/users/add-user.ts';
import { ensureAdminBinding, updateAdminKubeconfig } from '../../certs/users/admin-user.ts';
import {
  deleteUserRecord,
  findGroup,
  hasOldAuthority,
  listUsers,
  replaceGroup,
} from '../../certs/users/user-records.ts';
import { parseEndpoint } from '../../config/cluster-configuration.ts';
import { httpsUrl } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { requireHost } from '../../host/host.ts';
import { adminName, mastersGroup, readAdminGroup } from '../../host/kubeconfigs/admin-files.ts';
import { withHostClient } from '../../host/kubeconfigs/api-problem.ts';
import { mergeIntoUserKubeconfig } from '../../host/kubeconfigs/user-kubeconfig.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { readCaCertificate } from '../../life-cycle/steps/start-control-plane.ts';
import { homeFlag, requireArguments, noArguments } from '../flags.ts';
import { isAboutThisHost } from '../needs/check-needs.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { printTable } from '../output.ts';

const yearMs = 365 * 86_400_000;
const minTtlMs = 600_000;

const addCommand = defineClusterCommand({
  name: 'add',
  summary: 'Give a person a role, and print a kubeconfig for them',
  usage: 'NAME --role ROLE [flags]',
  description: `Give a person a role, and print a kubeconfig for them. The cluster does not keep its private key.`,
  examples: `# Let Ada change the objects of two namespaces for 30 days
wherry user add ada --role edit --namespaces shop,blog --ttl 720h > ada.kubeconfig`,
  flags: {
    ...homeFlag,
    role: string('Name of a ClusterRole, such as view, edit, admin or cluster-admin'),
    namespaces: list('Namespaces in which the role applies (default: the whole cluster)'),
    ttl: duration('Lifetime of the kubeconfig, from 10m to 8760h', yearMs),
    endpoint: string('HOST:PORT at which the person reaches the API (default: that of the administrator)'),
  },
  needs: ['admin-api'],
  checkArguments: (invocation) => {
    const { flags, changed } = invocation;
    if (requireName(invocation) === adminName)
      throw new UsageError(`${adminName} is the user of admin.kubeconfig; choose another name`);
    if (flags.role === '')
      throw new UsageError('--role is required: view, edit, admin, cluster-admin or another ClusterRole');
    if (flags.ttl < minTtlMs || flags.ttl > yearMs) throw new UsageError('--ttl must be from 10m to 8760h');
    if (changed('namespaces') && namespacesOf(invocation).length === 0) throw new UsageError('--namespaces is empty');
    if (flags.endpoint !== '' && parseEndpoint(flags.endpoint) === undefined)
      throw new UsageError('--endpoint must be HOST:PORT');
  },
  run: async (invocation) => {
    const { flags, out, err } = invocation;
    const name = requireName(invocation);
    const given = namespacesOf(invocation);
    const endpoint = flags.endpoint === '' ? undefined : parseEndpoint(flags.endpoint);
    const client = await invocation.session.client();
    const servers = endpoint
      ? [httpsUrl(endpoint.host, endpoint.port)]
      : await adminServers(invocation.session, clusterPaths(flags.home || undefined));
    const { kubeconfig, expires } = await addUser(client, {
      name,
      role: flags.role,
      namespaces: given,
      ttlMs: flags.ttl,
      servers,
    });
    out(kubeconfig);
    err(
      `${name} has the role ${flags.role} in ${given.join(', ') || 'the whole cluster'} until ${expires}, at ${servers[0]}.\n`,
    );
  },
});

const listCommand = defineClusterCommand({
  name: 'list',
  summary: 'List the users, with their roles and lifetimes',
  usage: '[flags]',
  flags: homeFlag,
  needs: ['admin-api'],
  checkArguments: noArguments,
  run: async (invocation) => {
    const { out, io } = invocation;
    const client = await invocation.session.client();
    const caPem = await readClusterAuthorities(client);
    const rows = (await listUsers(client)).map((user) => {
      const { name, role, expires = '<renewed>' } = user;
      const signed = hasOldAuthority(user, caPem) ? 'OldAuthority' : 'Valid';
      return [
        name,
        role,
        user.namespaces.join(',') || '<all>',
        expires,
        new Date(expires) < io.now() ? 'Expired' : signed,
      ];
    });
    const columns = ['NAME', 'ROLE', 'NAMESPACES', 'EXPIRES', 'STATUS'];
    printTable({ flags: { output: '' }, out }, { columns, rows, json: rows });
  },
});

const removeCommand = defineClusterCommand({
  name: 'remove',
  summary: 'Revoke the kubeconfig of a user',
  usage: 'NAME [flags]',
  description: `Revoke the kubeconfig of a user. The API refuses it at once and ends its watches and shells. It stays refused if the
name is given out again. For ${adminName}, all copies of admin.kubeconfig end, and the control planes write new ones.`,
  flags: homeFlag,
  needs: (invocation) => {
    // Only root can put the new kubeconfig of the administrator in the place of the revoked one.
    const replacesOwnFile = invocation.args[0] === adminName && isAboutThisHost(invocation);
    return replacesOwnFile ? ['host-files', 'admin-api'] : ['admin-api'];
  },
  checkArguments: (invocation) => void requireName(invocation),
  run: async (invocation) => {
    const { flags, out } = invocation;
    const name = requireName(invocation);
    const client = await invocation.session.client();
    if (name === adminName) return out(await replaceAdmin(client, clusterPaths(flags.home || undefined)));
    if ((await findGroup(client, name)) === undefined)
      throw new CliError(`there is no user ${name}; "wherry user list" shows the users`);
    await deleteUserRecord(client, name);
    out(`user "${name}" removed\n`);
  },
});

export const userCommand: CommandSpec = {
  name: 'user',
  summary: 'Give out kubeconfigs to people, and revoke them',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [addCommand, listCommand, removeCommand],
};

/** Neither -n nor an empty variable of a script may lead to a role in the whole cluster. */
function namespacesOf({ flags, session }: { flags: { namespaces: readonly string[] }; session: Session }): string[] {
  return [...new Set([...flags.namespaces, session.flags.namespace ?? ''])].filter((one) => one !== '');
}

/** Returns the URLs at which people reach the cluster. Wherry's own kubeconfig may have only the local apiserver. */
async function adminServers(session: Session, { config, adminKubeconfig }: ClusterPaths): Promise<readonly string[]> {
  const isOwn = session.flags.kubeconfig === join(config, 'super-admin.kubeconfig');
  return (isOwn ? loadHostKubeconfig({ path: adminKubeconfig }) : (await session.settings()).config).servers;
}

function requireName(invocation: Invocation): string {
  const [name] = requireArguments(invocation, ['user name']);
  if (/^[a-z0-9][\w.@-]{0,63}$/i.test(name)) return name;
  throw new UsageError(
    `${JSON.stringify(name)} is not a user name: use up to 64 letters, digits, ".", "@", "_" and "-"`,
  );
}

async function replaceAdmin(client: RestClient, paths: ClusterPaths): Promise<string> {
  const ownGroup = process.getuid?.() === 0 ? readAdminGroup(paths) : undefined;
  const isOwnCluster = ownGroup !== undefined && readCaCertificate(paths) === (await readClusterAuthorities(client));
  if ((await findGroup(client, adminName)) !== undefined) await replaceGroup(client, adminName);
  // Somebody has deleted the binding.
  else if (isOwnCluster && ownGroup !== mastersGroup) await ensureAdminBinding(client);
  else
    throw new CliError(
      `admin.kubeconfig of this cluster has the group ${mastersGroup}, which cannot be revoked; run "wherry certs rotate" on a control plane`,
    );
  const done =
    'All copies of admin.kubeconfig are refused now. Each control plane writes a new one within two minutes.\n';
  if (!isOwnCluster) return done;
  using _lock = await lockHost(paths);
  await withHostClient(paths, (own) => updateAdminKubeconfig(paths, own));
  const merged = setupOf(requireHost(paths)).command === 'up' ? ` and ${mergeIntoUserKubeconfig(paths)}` : '';
  return `${done}This host has it in ${paths.adminKubeconfig}${merged}.\n`;
}
