import type { Resource } from '../resource.ts';
import { openApiPaths } from './paths.ts';
import { schemaReference, type JsonObject } from './shared-schemas.ts';

/**
 * Converts the paths of the v3 document to v2, where the request body is a parameter and parameters have no schema
 * object.
 */
export function openApiV2Paths(resources: readonly Resource[]): JsonObject {
  return Object.fromEntries(
    Object.entries(openApiPaths(resources)).map(([path, item]) => [path, toV2PathItem(item as JsonObject)]),
  );
}

function toV2PathItem(item: JsonObject): JsonObject {
  return Object.fromEntries(
    Object.entries(item).map(([key, value]) => [
      key,
      key === 'parameters' ? (value as JsonObject[]).map(toV2Parameter) : toV2Operation(value as JsonObject),
    ]),
  );
}

function toV2Parameter({ schema, ...rest }: JsonObject): JsonObject {
  return { ...rest, ...(schema as JsonObject) };
}

interface MediaTypeContent {
  content?: Record<string, { schema: { $ref?: string; type?: string } }>;
}

function toV2Operation({ requestBody, responses, parameters = [], ...rest }: JsonObject): JsonObject {
  const body = requestBody as (MediaTypeContent & { required?: boolean }) | undefined;
  const parameterList = (parameters as JsonObject[]).map(toV2Parameter);
  if (body !== undefined)
    parameterList.push({
      name: 'body',
      in: 'body',
      ...(body.required && { required: true }),
      schema: contentSchema(body),
    });
  return {
    ...rest,
    consumes: Object.keys(body?.content ?? { '*/*': {} }),
    produces: Object.keys(Object.values(responses as Record<string, MediaTypeContent>)[0]?.content ?? { '*/*': {} }),
    schemes: ['https'],
    ...(parameterList.length === 0 ? {} : { parameters: parameterList }),
    responses: Object.fromEntries(
      Object.entries(responses as Record<string, MediaTypeContent & { description: string }>).map(
        ([code, response]) => [
          code,
          {
            description: response.description,
            ...(response.content === undefined ? {} : { schema: contentSchema(response) }),
          },
        ],
      ),
    ),
  };
}

function contentSchema({ content }: MediaTypeContent): JsonObject {
  const schema = Object.values(content ?? {})[0]?.schema ?? {};
  const { $ref } = schema;
  return $ref === undefined ? (schema as JsonObject) : schemaReference($ref.slice($ref.lastIndexOf('/') + 1), 'v2');
}
