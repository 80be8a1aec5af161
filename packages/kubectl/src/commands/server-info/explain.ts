import { bool, CliError, defineCommand, int, UnprefixedError, string } from '@wherry/command-line';
import { serverResources } from '../../resources/discovery.ts';
import { type ApiResource, apiVersionOf, findApiResource } from '../../resources/api-resource.ts';
import { findKindSchema, type OpenApiDocument } from './openapi.ts';
import { renderExplanation, UnknownFieldError } from './explain-text.ts';

export const explain = defineCommand({
  name: 'explain',
  summary: 'Get documentation for a resource',
  usage: 'TYPE [--recursive=FALSE|TRUE] [--api-version=api-version-group]',
  examples: `# Show the fields of pods
wherry explain pods
# Show the documentation of a field
wherry explain pods.spec.containers
# Show all fields below a field
wherry explain deployment.spec --recursive`,
  flags: {
    'api-version': string('Use given api-version (group/version) of the resource.'),
    'max-depth': int('The number of levels that --recursive prints. Zero means all.', 0),
    output: string('Format in which to render the schema. Only plaintext.', 'plaintext', { short: 'o' }),
    recursive: bool(
      'When true, print the name of all the fields recursively. Otherwise, print the available fields with their description.',
      false,
      { short: 'R' },
    ),
  },
  run: async ({ flags, args, session, out }) => {
    const [argument] = args;
    if (argument === undefined) {
      throw new CliError(
        'You must specify the type of resource to explain. Use "wherry api-resources" for a complete list of supported resources.',
      );
    }
    if (args.length > 1) throw new CliError('We accept only this format: explain RESOURCE');
    const maxDepth = flags['max-depth'];
    if (maxDepth < 0) throw new CliError('--max-depth must be non-negative');
    if (maxDepth > 0 && !flags.recursive) throw new CliError('--max-depth requires --recursive');
    if (flags.output !== 'plaintext') throw new CliError(`unrecognized format: ${flags.output}`);
    const { resource, path } = readSubject(await serverResources(session), argument);
    const chosen = withVersion(await serverResources(session), resource, flags['api-version']);
    const index = await session.request<{ paths: Record<string, { serverRelativeURL: string } | undefined> }>({
      method: 'GET',
      path: '/openapi/v3',
    });
    const at = index.paths[chosen.group ? `apis/${apiVersionOf(chosen)}` : `api/${chosen.version}`];
    if (!at) throw new CliError(`couldn't find resource for "${apiVersionOf(chosen)}, Resource=${chosen.plural}"`);
    const document = await session.request<OpenApiDocument>({ method: 'GET', path: at.serverRelativeURL });
    const { group, version, kind } = chosen;
    const root = findKindSchema(document, group, version, kind);
    if (!root) throw new CliError(`couldn't find resource for "${apiVersionOf(chosen)}, Kind=${kind}"`);
    try {
      out(renderExplanation({ document, group, version, kind, root, path }, flags.recursive, maxDepth));
    } catch (error) {
      if (!(error instanceof UnknownFieldError)) throw error;
      out(error.header);
      throw new CliError(error.message);
    }
  },
});

/** Splits `deployments.apps.spec` into resource, group and fields. The longest name that matches a resource is used. */
function readSubject(resources: readonly ApiResource[], argument: string): { resource: ApiResource; path: string[] } {
  const parts = argument.split('.').filter((part) => part !== '');
  for (let length = parts.length; length > 0; length--) {
    const name = parts.slice(0, length).join('.');
    const resource = findApiResource(resources, name);
    // A group must match completely. In `pods.spec`, for example, `spec` is a field.
    if (resource && (length === 1 || name.endsWith(`.${resource.group}`)))
      return { resource, path: parts.slice(length) };
  }
  throw new UnprefixedError(`the server doesn't have a resource type ${JSON.stringify(parts[0] ?? argument)}`);
}

function withVersion(resources: readonly ApiResource[], resource: ApiResource, apiVersion: string): ApiResource {
  if (!apiVersion) return resource;
  const found = resources.find((r) => r.plural === resource.plural && apiVersionOf(r) === apiVersion);
  if (!found) throw new CliError(`couldn't find resource for "${apiVersion}, Resource=${resource.plural}"`);
  return found;
}
