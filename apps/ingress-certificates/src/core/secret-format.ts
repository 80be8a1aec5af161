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
const maxStateBytes = 8 << 20;
const secret = `Secret ${ingressCertificates.namespace}/${ingressCertificates.name}`;

export function encodeSecret(state: AcmeState): Record<string, string> {
  return { [stateKey]: gzipSync(JSON.stringify({ version: formatVersion, ...state })).toString('base64') };
}

/**
 * @param data undefined if the Secret does not exist
 * @throws {Error} if the Secret is damaged or too new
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
