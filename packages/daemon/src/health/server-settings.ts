/**
 * Cipher suites of TLS 1.3 in Node's order, then those of TLS 1.2 with forward secrecy and authenticated encryption.
 */
const ciphers = [
  'TLS_AES_256_GCM_SHA384',
  'TLS_CHACHA20_POLY1305_SHA256',
  'TLS_AES_128_GCM_SHA256',
  'ECDHE-ECDSA-AES128-GCM-SHA256',
  'ECDHE-RSA-AES128-GCM-SHA256',
  'ECDHE-ECDSA-AES256-GCM-SHA384',
  'ECDHE-RSA-AES256-GCM-SHA384',
  'ECDHE-ECDSA-CHACHA20-POLY1305',
  'ECDHE-RSA-CHACHA20-POLY1305',
];

/**
 * Algorithms for the key exchange, preferred ones first. By default, OpenSSL chooses secp384r1 for clients without
 * X25519MLKEM768, and that algorithm takes most of the time of a handshake.
 */
const keyExchanges = 'X25519MLKEM768:X25519:P-256:P-384';

/**
 * TLS settings of all HTTPS servers. Node's defaults also allow cipher suites that are considered weak, such as CBC.
 */
export const secureTls: { readonly minVersion: 'TLSv1.2'; readonly ciphers: string; readonly ecdhCurve: string } = {
  minVersion: 'TLSv1.2',
  ciphers: ciphers.join(':'),
  ecdhCurve: keyExchanges,
};

/**
 * Time after which servers close idle connections. It is longer than the usual interval between two requests of a
 * monitoring system, and longer than clients keep idle connections. Node's default is 5 s.
 */
export const keepAliveMs = 90_000;
