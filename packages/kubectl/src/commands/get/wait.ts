import { JsonPathError, parseJsonPathTemplate } from '@wherry/apimachinery/json-path';
import { poll } from '@wherry/basics';
import {
  array,
  CliError,
  defineCommand,
  duration,
  isStatusReason,
  type Session,
  throwCollected,
} from '@wherry/command-line';
import { ResultPrinter, outputFlags } from '../../printing/result-printer.ts';
import { resourcePath } from '../../resources/api-resource.ts';
import { getObject, type ResourceInfo } from '../../resources/read-objects.ts';
import { listTargetsFromFlags, selectionFlags } from '../../resources/select.ts';
import { fieldAt, type Unstructured } from '../../resources/unstructured.ts';
import { watchObjectUntil, maxWaitMs } from '../../resources/watch.ts';
import { formatGoValue } from '../../templates/go-text.ts';
import { findJsonPathValues } from '../../templates/jsonpath.ts';

type ObjectCondition = (object: Unstructured | undefined) => boolean;

export const wait = defineCommand({
  name: 'wait',
  summary: 'Wait for a specific condition on one or many resources',
  usage:
    "([-f FILENAME] | resource.group/resource.name | resource.group [(-l label | --all)]) [--for=create|--for=delete|--for condition=available|--for=jsonpath='{}'[=value]]",
  examples: `# Wait until a pod is ready
wherry wait --for=condition=Ready pod/web
# Wait until a pod has been deleted, for at most one minute
wherry wait --for=delete pod/web --timeout=60s
# Wait until a field has a value
wherry wait --for=jsonpath='{.status.phase}'=Running pod/web`,
  flags: {
    ...outputFlags,
    ...selectionFlags,
    for: array(
      "The condition to wait on: [create|delete|condition=condition-name[=condition-value]|jsonpath='{JSONPath expression}'=[JSONPath value]].",
    ),
    timeout: duration(
      "The length of time to wait before giving up. Zero means check once and don't wait, negative means wait for a week.",
      30_000,
    ),
  },
  run: async (invocation) => {
    const { flags, args } = invocation;
    const conditions = (flags.for.length > 0 ? flags.for : ['']).map(parseWaitCondition);
    // As in kubectl, the creation comes before all other conditions.
    conditions.sort((a, b) => Number(b.onMissing === 'wait') - Number(a.onMissing === 'wait'));
    const resultPrinter = await ResultPrinter.create(invocation);
    const limitMs = flags.timeout < 0 ? maxWaitMs : flags.timeout;
    const deadline = Date.now() + limitMs;
    let infos: readonly ResourceInfo[] = [];
    const find = async (): Promise<boolean> =>
      (infos = await listTargetsFromFlags(invocation, args, 'wait')).length > 0;
    if (conditions[0]?.onMissing !== 'wait') await find();
    else if (!(await poll(find, { timeoutMs: limitMs, intervalMs: 500, signal: invocation.io.signal })))
      throw new CliError('timed out waiting for the condition');
    if (infos.length === 0 && conditions.every(({ onMissing }) => onMissing !== 'met'))
      throw new CliError('no matching resources found');
    const errors: unknown[] = [];
    for (const info of infos) {
      try {
        for (const condition of conditions) {
          const seen = await waitFor(
            invocation.session,
            info,
            condition,
            limitMs && Math.max(deadline - Date.now(), 1),
          );
          if (seen) resultPrinter.print(info.resource, seen, 'condition met');
        }
      } catch (error) {
        errors.push(error);
      }
    }
    throwCollected(errors);
  },
});

async function waitFor(
  session: Session,
  info: ResourceInfo,
  { isMet, onMissing }: ReturnType<typeof parseWaitCondition>,
  timeoutMs: number,
): Promise<Unstructured | undefined> {
  let last: Unstructured | undefined;
  try {
    last = await getObject(session, info);
  } catch (error) {
    if (!isStatusReason(error, 'NotFound') || onMissing === 'fail') throw error;
    if (onMissing === 'met') return undefined;
  }
  // A new object with the same name has another UID and does not count.
  const uid = last?.metadata.uid;
  const done: ObjectCondition = (object) => {
    if (onMissing === 'met' && (!object || object.metadata.uid !== uid)) return true;
    if (!object && onMissing === 'fail')
      throw new CliError(`${info.resource.plural} ${JSON.stringify(info.name)} was deleted`);
    last = object ?? last;
    return isMet(object);
  };
  if (last && done(last)) return last;
  const listPath = resourcePath(info.resource, info.namespace);
  if (
    timeoutMs > 0 &&
    (await watchObjectUntil(session, { listPath, name: info.name }, done, timeoutMs, session.signal))
  )
    return last;
  const subject = `${info.resource.plural}/${info.name}`;
  // With `--timeout=0`, the condition is checked once.
  if (timeoutMs === 0 && onMissing === 'fail') throw new CliError(`condition not met for ${subject}`);
  throw new CliError(`timed out waiting for the condition${last ? ` on ${subject}` : ''}`);
}

/** Parses the value of --for. Returns a condition, and the result for an object that does not exist. */
export function parseWaitCondition(text: string): { isMet: ObjectCondition; onMissing: 'met' | 'wait' | 'fail' } {
  if (text === '') throw new CliError('unrecognized condition: []');
  const lower = text.toLowerCase();
  if (lower === 'delete') return { isMet: (object) => object === undefined, onMissing: 'met' };
  if (lower === 'create') return { isMet: (object) => object !== undefined, onMissing: 'wait' };
  if (lower.startsWith('condition=')) {
    const [name = '', value = 'true'] = text.slice('condition='.length).split('=');
    return { isMet: (object) => hasCondition(object, name, value), onMissing: 'fail' };
  }
  if (lower.startsWith('jsonpath='))
    return { isMet: jsonPathCondition(text.slice('jsonpath='.length)), onMissing: 'fail' };
  throw new CliError(`unrecognized condition: ${JSON.stringify(text)}`);
}

interface StatusCondition {
  readonly type?: string;
  readonly status?: string;
  readonly observedGeneration?: number;
}

function hasCondition(object: Unstructured | undefined, name: string, value: string): boolean {
  const conditions = (fieldAt(object, 'status', 'conditions') ?? []) as StatusCondition[];
  const found = conditions.find((c) => c.type?.toLowerCase() === name.toLowerCase());
  if (!found || !object) return false;
  const observed = found.observedGeneration ?? Number(fieldAt(object, 'status', 'observedGeneration') ?? Infinity);
  if (observed < (object.metadata.generation ?? 0)) return false;
  return found.status?.toLowerCase() === value.toLowerCase();
}

function jsonPathCondition(text: string): ObjectCondition {
  const match = /^('?)(\{[^{}]*\}|[^{}=]+)\1(?:=(.*))?$/s.exec(text);
  const [, , path = '', value] = match ?? [];
  if (text.endsWith('=') && text.indexOf('=') === text.length - 1) {
    throw new CliError(
      `jsonpath wait has to have a value after equal sign, like --for=jsonpath='{.status.readyReplicas}'=3`,
    );
  }
  if (!match || path === '')
    throw new CliError(
      `jsonpath wait format must be --for=jsonpath='{.status.readyReplicas}'=3 or --for=jsonpath='{.status.readyReplicas}'`,
    );
  try {
    const dotted = path.startsWith('.') ? path : `.${path}`;
    const braced = path.startsWith('{') ? path : `{${dotted}}`;
    const nodes = parseJsonPathTemplate(braced);
    const expected = value?.replace(/^'(.*)'$|^"(.*)"$/s, '$1$2');
    return (object) => {
      if (!object) return false;
      const values = findJsonPathValues(nodes, object);
      if (values.length > 1) throw new CliError('given jsonpath expression matches more than one value');
      const [found] = values;
      if (found === undefined) return false;
      if (expected === undefined) return true;
      if (typeof found === 'object' && found !== null)
        throw new CliError('jsonpath leads to a nested object or list which is not supported');
      return formatGoValue(found).trim() === expected.trim();
    };
  } catch (error) {
    if (error instanceof JsonPathError) throw new CliError(`error parsing jsonpath ${path}: ${error.message}`);
    throw error;
  }
}
