import { gunzipSync, gzipSync } from 'node:zlib';
import { ingressCertificates } from '@wherry/api/ingress-certificates';
import { isMap } from '@wherry/apimachinery';
import type { Certificate } from './plan.ts';

export interface AcmeState {
  /** Accounts in Traefik's format, by e-mail address and authority. */
  readonly accounts: Readonly<Record<string, unknown>>;
  readonly certificates: readonly Certificate[];
}

const formatVersion = 1;
/** The state is compressed, because all chains repeat the certificates of the authority. */
const stateKey = 'state.json.gz';
/** The pods of Traefik mount this key, as configuration for its file provider. */
const servedKey = 'certificates.yaml';
const maxStateBytes = 8 << 20;
const secret = `Secret ${ingressCertificates.namespace}/${ingressCertificates.name}`;

export function encodeSecret(state: AcmeState, served: readonly Certificate[]): Record<string, string> {
  const certificates = served.map(({ chain, key }) => ({ certFile: chain, keyFile: key }));
  // Traefik rejects empty sections.
  const configuration = served.length === 0 ? {} : { tls: { certificates } };
  return {
    [stateKey]: gzipSync(JSON.stringify({ version: formatVersion, ...state })).toString('base64'),
    [servedKey]: Buffer.from(JSON.stringify(configuration)).toString('base64'),
  };
}

/**
 * @param data undefined if the Secret does not exist
 * @throws {Error} if the Secret is damaged or too new. It must not be overwritten then, because Traefik still serves it.
 */
export function decodeSecret(data: Readonly<Record<string, string>> | undefined): AcmeState {
  if (data === undefined) return { accounts: {}, certificates: [] };
  const { version, accounts, certificates } = parseState(data[stateKey] ?? '');
  if (typeof version === 'number' && version > formatVersion)
    throw new Error(`${secret} has the format ${version} of a newer version; upgrade Wherry on all hosts`);
  if (!isMap(accounts) || !Array.isArray(certificates))
    throw new Error(`${secret} is damaged; delete it to order all certificates again`);
  return { accounts, certificates };
}

function parseState(encoded: string): Record<string, unknown> {
  try {
    return { ...JSON.parse(gunzipSync(Buffer.from(encoded, 'base64'), { maxOutputLength: maxStateBytes }).toString()) };
  } catch {
    // The caller reports the damage. The error of the parser could quote a private key.
    return {};
  }
}
