import { X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { Gauge, type Registry } from 'prom-client';

/** Keys of the flags that name a file with certificates, such as `tlsCertFile`, `etcdCafile` and `kubeconfig`. */
const certificateFlag = /(certfile|cafile|certificate|certificateauthority|kubeconfig)$/i;
const pemBlock = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
const embedded = /certificate(?:-authority)?-data"?: *"?([\w+/=]+)/g;
const maxFileBytes = 1 << 20;
const maxCertificatesInFile = 20;

/**
 * Registers the expiration dates of the certificates and authorities in the files that the flags of a daemon name.
 * The files are read now, because the daemon keeps using these certificates even if the files change.
 */
export function registerCertificateExpiration(registry: Registry, flags: Readonly<Record<string, unknown>>): void {
  const gauge = new Gauge({
    name: 'wherry_certificate_expiration_timestamp_seconds',
    help: 'Time at which a certificate or certificate authority expires that this daemon has read at its start.',
    labelNames: ['file', 'subject'],
    registers: [registry],
  });
  for (const [key, file] of Object.entries(flags)) {
    if (typeof file !== 'string' || !certificateFlag.test(key)) continue;
    for (const { subject, validToDate } of readCertificates(file))
      gauge.set({ file, subject: subject?.replaceAll('\n', ',') ?? '' }, validToDate.getTime() / 1000);
  }
}

function readCertificates(file: string): X509Certificate[] {
  try {
    // A pipe can be read only once.
    const stats = statSync(file);
    if (!stats.isFile() || stats.size > maxFileBytes) return [];
    const text = readFileSync(file, 'utf8');
    const texts = [
      text,
      ...[...text.matchAll(embedded)].map(([, data = '']) => Buffer.from(data, 'base64').toString()),
    ];
    const blocks = texts.flatMap((one) => one.match(pemBlock) ?? []);
    return blocks.slice(0, maxCertificatesInFile).map((block) => new X509Certificate(block));
  } catch {
    // The code that uses the flag reports a file that is missing or damaged.
    return [];
  }
}
