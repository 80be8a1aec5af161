import { existsSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ApiserverOptions } from '@wherry/apiserver';
import { admissionPluginNames } from '@wherry/apiserver/admission-plugins';
import { runApiserver } from '@wherry/apiserver/run';
import { retry } from '@wherry/basics';
import type { DaemonContext } from '@wherry/daemon';
import { writePublicFile, writeSecretFile } from '@wherry/pki';
import { createCredentials, type ClusterCredentials } from '../credentials.ts';
import type { ClusterOptions } from '../cluster/options.ts';
import { startClusterWith } from '../cluster/start-cluster.ts';
import { readStoreSettings } from './etcd.ts';
import type { envtestFlags } from './flags.ts';

type Context = DaemonContext<typeof envtestFlags>;

const etcdTimeoutMs = 60_000;

/** Runs the apiserver with the flags of envtest, and the components that the environment selects. */
export async function runControlPlane(context: Context, env: NodeJS.ProcessEnv): Promise<void> {
  const { flags, log, health } = context;
  const components = selectComponents(env);
  const [credentials, store] = await Promise.all([createCredentials(), storeFlags(context)]);
  let isStarted = false;
  health.addCheck('poststarthook/start-envtest-components', () => isStarted || 'not finished');
  const start = async (options: ApiserverOptions) => {
    const cluster = await startClusterWith(
      { ...components, apiserver: serverOptions(options, credentials), log },
      { storage: options.storage, credentials: await completeCredentials(credentials, options, context) },
    );
    isStarted = true;
    return { close: () => cluster.stop() };
  };
  const completed = { ...flags, ...store, ...admissionFlags(context), ...(await tlsFlags(context, credentials)) };
  await runApiserver({ ...context, flags: completed }, start);
}

/** Returns the options of the flags. Those that no flag sets keep the values of a cluster with simulated nodes. */
function serverOptions(options: ApiserverOptions, credentials: ClusterCredentials): Partial<ApiserverOptions> {
  const { advertiseAddress, clientCa, proxyClient, kubelet: _, ...rest } = options;
  const { requestHeader, ...authentication } = options.authentication ?? {};
  return {
    ...rest,
    // The second CA signs the certificates of CertificateSigningRequests, because envtest keeps the key of its own.
    clientCa: `${clientCa}\n${credentials.clientCa.cert}`,
    authentication: { ...authentication, ...(requestHeader && { requestHeader }) },
    admissionConfig: options.admissionConfig && { ...options.admissionConfig, ignoresUnsupported: true },
    allowLoopbackNodes: true,
    waitForNewDefinitions: false,
    rejectsOutdatedManagers: true,
    ...(proxyClient && { proxyClient }),
    // Endpoints must not be loopback addresses.
    ...(!/^(127\.|::1$|localhost$)/.test(advertiseAddress) && { advertiseAddress }),
  };
}

/** Adds the certificates and the key of the flags to the credentials of the components. */
async function completeCredentials(
  own: ClusterCredentials,
  { tlsCert, authentication }: ApiserverOptions,
  { flags: { serviceAccountSigningKeyFile: keyFile } }: Context,
): Promise<ClusterCredentials> {
  return {
    ...own,
    servingCa: `${tlsCert}\n${own.servingCa}`,
    frontProxy: { ...own.frontProxy, ca: `${own.frontProxy.ca}\n${authentication?.requestHeader?.clientCa ?? ''}` },
    serviceAccountKey: keyFile === undefined ? own.serviceAccountKey : await readFile(keyFile, 'utf8'),
  };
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
      return { nodes: Number(nodes), realistic: true };
    default:
      throw new Error(`WHERRY_ENVTEST_CONTROLLERS must be none, gc or all, not "${level}"`);
  }
}

/** Selects the embedded store in the data directory of the stand-in for etcd. A real etcd is used as it is. */
async function storeFlags({ flags, log, signal }: Context) {
  const [url] = flags.etcdServers;
  if (url === undefined) throw new Error('--etcd-servers is required');
  // fabric8's kube-api-test starts both programs at once.
  const settings = await readStoreSettings(url).catch(() => {
    log.info({ url }, 'waiting for etcd');
    return retry(() => readStoreSettings(url), { timeoutMs: etcdTimeoutMs, signal });
  });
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
