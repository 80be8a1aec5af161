import type { CertificateSigningRequest } from '@wherry/api';
import { humanDuration } from '@wherry/basics';
import { readCertificateRequest, readRequestSubject } from '@wherry/pki/certificate-request';
import type { Unstructured } from '../../resources/unstructured.ts';
import { formatLocalTime, formatSelector, type DescriptionWriter } from './description-writer.ts';

// The attributes of a subject, by their short names or their object identifiers in X.520.
const serialNumber = '2.5.4.5';
const attributes = {
  Organization: 'O',
  'Organizational Unit': 'OU',
  Country: 'C',
  Locality: 'L',
  Province: 'ST',
  StreetAddress: '2.5.4.9',
  PostalCode: '2.5.4.17',
};

export async function describeCertificateRequest(writer: DescriptionWriter, object: Unstructured): Promise<void> {
  const { metadata, spec, status } = object as unknown as CertificateSigningRequest;
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Labels:\t${formatSelector(metadata.labels)}`);
  writer.line(0, `Annotations:\t${formatSelector(metadata.annotations)}`);
  writer.line(0, `CreationTimestamp:\t${formatLocalTime(metadata.creationTimestamp)}`);
  writer.line(0, `Requesting User:\t${spec.username ?? ''}`);
  writer.line(0, `Signer:\t${spec.signerName}`);
  if (spec.expirationSeconds) writer.line(0, `Requested Duration:\t${humanDuration(spec.expirationSeconds * 1000)}`);
  writer.line(0, `Status:\t${formatStatus(status)}`);
  const pem = Buffer.from(spec.request, 'base64').toString();
  const { commonName, dnsNames, emailAddresses, uris, ipAddresses } = await readCertificateRequest(pem);
  const valuesOf = await readRequestSubject(pem);
  writer.line(0, 'Subject:');
  writeValues(writer, 'Common Name', [commonName]);
  writeValues(writer, 'Serial Number', [valuesOf(serialNumber).at(-1) ?? '']);
  for (const [title, attribute] of Object.entries(attributes)) writeValues(writer, title, valuesOf(attribute));
  const names = { 'DNS Names': dnsNames, 'Email Addresses': emailAddresses, URIs: uris, 'IP Addresses': ipAddresses };
  if (Object.values(names).flat().length > 0) writer.line(0, 'Subject Alternative Names:');
  for (const [title, values] of Object.entries(names)) writeValues(writer, title, values);
}

function formatStatus(status: CertificateSigningRequest['status']): string {
  const types = new Set<string>(status?.conditions?.map(({ type }) => type));
  const states = [['Denied', 'Approved'].find((type) => types.has(type)) ?? 'Pending'];
  if (types.has('Failed')) states.push('Failed');
  if (status?.certificate) states.push('Issued');
  return states.join(',');
}

function writeValues(writer: DescriptionWriter, title: string, values: readonly string[]): void {
  if (values.length > 0) writer.line(0, `\t${title}:\t${values.join('\n\t\t')}`);
}
