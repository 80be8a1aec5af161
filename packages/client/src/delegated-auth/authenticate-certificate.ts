import { ClientCaBundle, lastAttributeValue, type ClientCertificate, type Connection } from './peer-certificate.ts';
import { credentialIdKey, type User } from './user.ts';

/** Object identifier (OID) of the attribute in a certificate's subject that contains the user's UID, as in upstream. */
const uidAttribute = '1.3.6.1.4.1.57683.2';

/** Authenticates users by client certificate: the common name is the user name, and each organization a group. */
export class CertificateAuthenticator {
  readonly #authorities: ClientCaBundle;
  readonly #users = new WeakMap<ClientCertificate, User | null>();

  constructor(clientCa: string) {
    this.#authorities = new ClientCaBundle(clientCa);
  }

  /** Returns the user of a client certificate, or undefined if the connection has no valid one. */
  authenticate({ certificate }: Connection, now: number): User | undefined {
    if (certificate === undefined || !this.#authorities.verify(certificate, now)) return undefined;
    let user = this.#users.get(certificate);
    if (user === undefined) {
      user = userOf(certificate) ?? null;
      this.#users.set(certificate, user);
    }
    return user ?? undefined;
  }
}

function userOf({ subject, fingerprint }: ClientCertificate): User | undefined {
  const name = lastAttributeValue(subject['CN']);
  if (name === '') return undefined;
  const organizations = subject['O'] ?? [];
  const uid = lastAttributeValue(subject[uidAttribute]);
  return {
    name,
    ...(uid === '' ? {} : { uid }),
    groups: [...(typeof organizations === 'string' ? [organizations] : organizations), 'system:authenticated'],
    extra: { [credentialIdKey]: [`X509SHA256=${fingerprint}`] },
  };
}
