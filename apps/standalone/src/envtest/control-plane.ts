import { existsSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ApiserverOptions } from '@wherry/apiserver';
import { admissionPluginNames } from '@wherry/apiserver/admission-plugins';
import { runApiserver } from '@wherry/apiserver/run';
import type { DaemonContext } from '@wherry/daemon';
import { writePublicFile, writeSecretFile } from '@wherry/pki';
import { createCredentials, type ClusterCredentials } from '../cluster/credentials.ts';
import type { ClusterOptions } from '../cluster/options.ts';
import { startClusterWith } from '../cluster/start-cluster.ts';
import { readStoreSettings } from './etcd.ts';
import type { envtestFlags } from './flags.ts';

type Context = DaemonContext<typeof envtestFlags>;

/** Runs the apiserver with the flags of envtest, and the components that the environment selects. */
export async function runControlPlane(context: Context, env: NodeJS.ProcessEnv): Promise<void> {
  const { flags, log, health } = context;
  const components = selectComponents(env);
  const [credentials, store] = await Promise.all([createCredentials(), storeFlags(context)]);
  let isStarted = false;
  health.addCheck('poststarthook/start-envtest-components', () => isStarted || 'not finished');
  const start = async (options: ApiserverOptions) => {
    const { storage, tlsCert, clientCa, advertiseAddress, ...rest } = options;
    const keyFile = flags.serviceAccountSigningKeyFile;
    const serviceAccountKey = keyFile === undefined ? credentials.serviceAccountKey : await readFile(keyFile, 'utf8');
    const apiserver = {
      ...rest,
      tlsCert,
      // The second CA signs the certificates of CertificateSigningRequests, because envtest keeps the key of its own.
      clientCa: `${clientCa}\n${credentials.clientCa.cert}`,
      allowLoopbackNodes: true,
      waitForNewDefinitions: false,
      // Endpoints must not be loopback addresses.
      ...(!/^(127\.|::1$|localhost$)/.test(advertiseAddress) && { advertiseAddress }),
    };
    const cluster = await startClusterWith(
      { ...components, apiserver, log },
      { storage, credentials: { ...credentials, servingCa: tlsCert, serviceAccountKey } },
    );
    isStarted = true;
    return { close: () => cluster.stop() };
  };
  const completed = { ...flags, ...store, ...admissionFlags(context), ...(await tlsFlags(context, credentials)) };
  await runApiserver({ ...context, flags: completed }, start);
}

function selectComponents(env: NodeJS.ProcessEnv): ClusterOptions {
  const level = env['WHERRY_ENVTEST_CONTROLLERS'] || 'none';
  const nodes = env['WHERRY_ENVTEST_NODES'] || '1';
  if (!/^\d+$/.test(nodes)) throw new Error(`WHERRY_ENVTEST_NODES must be a number, not "${nodes}"`);
  const only = (...names: string[]): ClusterOptions => ({ nodes: 0, scheduler: false, controllers: { names } });
  switch (level) {
    case 'none':
      return only();
    case 'gc':
      return only(
        'garbage-collector-controller',
        'namespace-controller',
        // Admission gives claims and volumes finalizers, which would keep their namespace from being deleted.
        'persistentvolumeclaim-protection-controller',
        'persistentvolume-protection-controller',
      );
    case 'all':
      return { nodes: Number(nodes) };
    default:
      throw new Error(`WHERRY_ENVTEST_CONTROLLERS must be none, gc or all, not "${level}"`);
  }
}

/** Selects the embedded store in the data directory of the stand-in for etcd. A real etcd is used as it is. */
async function storeFlags({ flags }: Context) {
  const [url] = flags.etcdServers;
  if (url === undefined) throw new Error('--etcd-servers is required');
  const settings = await readStoreSettings(url);
  return settings && { etcdServers: [], dataDir: settings.dataDir, etcdUnsafeNoFsync: settings.unsafeNoFsync };
}

/** Removes the admission plugins that only upstream has. */
function admissionFlags({ flags, log }: Context) {
  const exists = (name: string): boolean => admissionPluginNames.includes(name);
  const plugins = flags.enableAdmissionPlugins.filter((name) => !exists(name));
  if (plugins.length > 0) log.warn({ plugins }, 'ignoring unsupported admission plugins');
  return {
    enableAdmissionPlugins: flags.enableAdmissionPlugins.filter(exists),
    disableAdmissionPlugins: flags.disableAdmissionPlugins.filter(exists),
  };
}

/** Finds the certificates that no flag names in --cert-dir, and creates those that are missing there. */
async function tlsFlags({ flags }: Context, credentials: ClusterCredentials) {
  const inCertDir = async (name: string): Promise<string> => {
    if (flags.certDir === '') throw new Error('--cert-dir is required');
    await mkdir(flags.certDir, { recursive: true });
    return join(flags.certDir, name);
  };
  const tlsCertFile = flags.tlsCertFile || (await inCertDir('apiserver.crt'));
  const tlsPrivateKeyFile = flags.tlsPrivateKeyFile || (await inCertDir('apiserver.key'));
  if (flags.tlsCertFile === '' && !existsSync(tlsCertFile)) {
    await writeSecretFile(tlsPrivateKeyFile, credentials.serving.key);
    await writePublicFile(tlsCertFile, `${credentials.serving.cert}\n${credentials.servingCa}`);
  }
  const clientCaFile = flags.clientCaFile || (await inCertDir('wherry-client-ca.crt'));
  if (flags.clientCaFile === '') await writePublicFile(clientCaFile, credentials.clientCa.cert);
  return { tlsCertFile, tlsPrivateKeyFile, clientCaFile };
}
