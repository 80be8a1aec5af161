import { decodePem } from '@wherry/basics/pem';

/** Encodes each block of a PEM text again, without headers and comments. Equal certificates then have equal texts. */
export function cleanCertificates(text: string): string[] {
  return decodePem(text).map(({ base64 }) => {
    const lines = base64.match(/.{1,64}/g) ?? [];
    return `-----BEGIN CERTIFICATE-----\n${lines.join('\n')}\n-----END CERTIFICATE-----\n`;
  });
}
