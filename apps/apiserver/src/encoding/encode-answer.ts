import type { IncomingHttpHeaders } from 'node:http';
import { parseExactJson } from '@wherry/apimachinery';
import { joinBodyPieces, type BodyPiece } from '../cache/body-piece.ts';
import { pauseIfBlocking } from '../event-loop/time-slices.ts';
import type { Answer } from '../request/context.ts';
import {
  jsonMediaType,
  negotiateFormat,
  protobufMediaType,
  yamlMediaType,
  type NegotiatedFormat,
  type SupportedFormats,
} from './negotiate.ts';
import { indentJson } from './pretty-json.ts';

export type EncodableAnswer = Exclude<Answer, { stream: unknown }>;

/** All supported formats of responses. The handlers have already rejected requests for other formats. */
const offer: SupportedFormats = {
  mediaTypes: [jsonMediaType, yamlMediaType, protobufMediaType],
  allows: (mediaType, transform) => mediaType !== protobufMediaType || transform?.as !== 'Table',
};

/**
 * Converts a JSON response to YAML or protobuf if the client prefers that, so that handlers only have to create JSON.
 * Also indents JSON if the client requests it. Responses that cannot be converted stay JSON.
 */
export async function encodeAnswer(
  answer: EncodableAnswer,
  headers: IncomingHttpHeaders,
  url: string,
): Promise<EncodableAnswer> {
  if (answer.contentType !== jsonMediaType) return answer;
  const { accept } = headers;
  const found =
    accept === undefined || accept === jsonMediaType || accept === '*/*' ? undefined : negotiateFormat(accept, offer);
  const { body } = answer;
  if (found !== undefined && found.mediaType !== jsonMediaType && (typeof body === 'string' || Buffer.isBuffer(body))) {
    return reencode(answer, body.toString(), found);
  }
  return isPretty(found, headers, url) ? indent(answer) : answer;
}

async function reencode(
  answer: EncodableAnswer,
  text: string,
  { mediaType }: NegotiatedFormat,
): Promise<EncodableAnswer> {
  if (!text.startsWith('{')) return answer;
  await pauseIfBlocking();
  const value = parseExactJson(text) as { kind?: unknown; apiVersion?: unknown };
  const { kind, apiVersion } = value;
  if (typeof kind !== 'string' || typeof apiVersion !== 'string') return answer;
  if (mediaType === yamlMediaType) {
    const { toYaml } = await import('./yaml.ts');
    return { ...answer, contentType: yamlMediaType, body: toYaml(value) };
  }
  const { findProtobufSchema } = await import('./protobuf/find-schema.ts');
  const schema = findProtobufSchema(apiVersion, kind);
  if (schema === undefined) return answer;
  const { encodeProtobufEnvelope, encodeProtobufMessage } = await import('@wherry/api/protobuf');
  return {
    ...answer,
    contentType: protobufMediaType,
    body: encodeProtobufEnvelope(apiVersion, kind, encodeProtobufMessage(schema, value)),
  };
}

/**
 * Returns true if the response must be indented. As in upstream, the Accept header or the parameter `pretty` determines
 * this. By default, responses for browsers, curl and Wget are indented.
 */
function isPretty(found: NegotiatedFormat | undefined, headers: IncomingHttpHeaders, url: string): boolean {
  if (found?.pretty) return true;
  if (url.includes('pretty=')) {
    const value = new URLSearchParams(url.slice(url.indexOf('?') + 1)).get('pretty') ?? '';
    if (value !== '') return /^(1|t|true)$/i.test(value);
  }
  const agent = headers['user-agent'];
  return agent !== undefined && /^(curl|Wget|Mozilla\/5\.0)/.test(agent);
}

function* buffersOf(pieces: Iterable<BodyPiece>): Iterable<Buffer> {
  for (const piece of pieces) yield Buffer.isBuffer(piece) ? piece : joinBodyPieces([piece]);
}

/** Larger bodies are indented while they are sent, so that other requests can run in between. */
const smallBodyBytes = 64 * 1024;

function indent(answer: EncodableAnswer): EncodableAnswer {
  const { body } = answer;
  if (typeof body === 'string' || Buffer.isBuffer(body)) {
    const pieces = indentJson([Buffer.from(body)]);
    if (body.length <= smallBodyBytes) return { ...answer, body: Buffer.concat([...pieces]) };
    return { ...answer, body: pieces, length: undefined, gzip: undefined };
  }
  return { ...answer, body: indentJson(buffersOf(body)), length: undefined, gzip: undefined };
}
