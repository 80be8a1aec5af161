import { text } from 'node:stream/consumers';
import { rootCertificates } from 'node:tls';
import { type CheckContext, checkFlag, checkListenAddress } from '@wherry/daemon';
import { Authenticator } from './access/authentication/authenticator.ts';
import { readAuthenticationOptions } from './access/authentication/read-authentication-options.ts';
import { externalAccessOptions } from './access/external/flags.ts';
import { openAccess } from './access/external/open-access.ts';
import { chooseAdvertiseAddress } from './addresses.ts';
import { openAdmissionManifests } from './admission/manifests/open-manifests.ts';
import { selectAdmissionPlugins } from './admission/plugins.ts';
import { checkAuditFlags } from './audit/open-auditor.ts';
import { parsePortRange } from './build-registry.ts';
import type { apiserverFlags } from './flags.ts';
import { defaults } from './options.ts';
import { readCertificates } from './read-certificates.ts';
import { checkEncryption } from './storage/encryption/open-encryption.ts';
import { readMemberFlags } from './storage/open.ts';

/** Does the steps of `runApiserver` that can reject a flag or a file, without a store and without a server. */
export async function checkStart({ flags, given, log, metrics }: CheckContext<typeof apiserverFlags>): Promise<void> {
  await checkFlag('--bind-address', flags.bindAddress, checkListenAddress);
  chooseAdvertiseAddress(flags);
  parsePortRange(flags.serviceNodePortRange);
  selectAdmissionPlugins(flags);
  if (flags.admissionControlConfigFile)
    await openAdmissionManifests({ path: flags.admissionControlConfigFile }, { log, metrics });
  await checkAuditFlags(flags, log);
  if (flags.etcdServers.length === 0) {
    const { cluster } = await readMemberFlags(flags);
    const peerHost = cluster?.listenPeer?.host ?? '';
    await checkFlag('--etcd-listen-peer-urls', flags.etcdListenPeerUrls, () => checkListenAddress(peerHost));
  }
  // The authenticator needs some CA. It authenticates no request here.
  const { clientCa } = given.has('tlsCertFile') ? await readCertificates(flags) : { clientCa: rootCertificates[0]! };
  const authentication = await readAuthenticationOptions(flags);
  const { authorizationMode } = flags;
  const externalAccess = externalAccessOptions(flags, defaults.authorizationMode);
  const access = await openAccess({ authentication, authorizationMode, externalAccess, log, metrics });
  access.close();
  // The constructor parses the token file and the flags for OpenID Connect.
  void new Authenticator({ ...authentication, ...access.authentication, clientCa }, () => undefined);
  const stored = flags.checkStoredValues ? (JSON.parse(await text(process.stdin)) as Record<string, string>) : {};
  await checkEncryption(flags.encryptionProviderConfig, stored);
}
