import type { Event } from '@wherry/api';
import { nameSelector } from '@wherry/apimachinery';
import { ascending } from '@wherry/basics/compare';
import {
  alignColumns,
  bool,
  CliError,
  defineCommand,
  type Invocation,
  list,
  string,
  tableLayout,
  UnprefixedError,
} from '@wherry/command-line';
import { outputFlags, printerOptions } from '../../printing/result-printer.ts';
import { watchEvents } from '../../resources/watch.ts';
import { formatEventAge, lastEventTime } from '../describe/events.ts';
import { createPrinter } from '../../printing/printer.ts';
import { serverResources } from '../../resources/discovery.ts';
import { findApiResource, resourcePath, UnknownResourceTypeError } from '../../resources/api-resource.ts';
import { listObjects } from '../../resources/read-objects.ts';
import { requireResource } from '../../resources/select.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { getFlags } from './get-options.ts';

const eventFlags = {
  ...outputFlags,
  'all-namespaces': bool('List the requested object(s) across all namespaces.', false, { short: 'A' }),
  'chunk-size': getFlags['chunk-size'],
  for: string('Filter events to only those pertaining to the specified resource.'),
  'no-headers': bool("Don't print headers."),
  types: list('Output only events of given types.'),
  watch: bool('After listing the requested events, watch for more events.', false, { short: 'w' }),
};
type EventsInvocation = Invocation<typeof eventFlags>;

export const events = defineCommand({
  name: 'events',
  summary: 'List events',
  usage: '[(-o|--output=)json|yaml|name] [--for TYPE/NAME] [--watch] [--types=Normal,Warning]',
  flags: eventFlags,
  run: async (invocation) => {
    const { flags, session, out } = invocation;
    const types = flags.types.map((t) => t.toLowerCase());
    if (types.some((type) => type !== 'normal' && type !== 'warning'))
      throw new CliError('valid --types are Normal or Warning');
    const isWanted = ({ type = '' }: Event): boolean => types.length === 0 || types.includes(type.toLowerCase());
    const resource = requireResource(await serverResources(session), 'events');
    const fieldSelector = await selectorOf(invocation);
    const namespace = flags['all-namespaces'] ? undefined : await session.namespace();
    const printer = flags.output ? await createPrinter(printerOptions(flags)) : undefined;
    const toTable = tableFormatter(invocation);
    if (flags.watch) {
      const path = resourcePath(resource, namespace);
      for await (const { type, object } of watchEvents<Event & Unstructured>(
        session,
        path,
        { fieldSelector },
        session.watchSignal(),
      ))
        if (type !== 'DELETED' && isWanted(object)) out(printer?.print(object) ?? toTable([object]));
      return;
    }
    const objects = await listObjects(session, resource, { namespace, fieldSelector, chunkSize: flags['chunk-size'] });
    const items = (objects as unknown as Event[])
      .filter(isWanted)
      .toSorted((a, b) => ascending(lastEventTime(a), lastEventTime(b)));
    if (items.length === 0)
      invocation.err(namespace === undefined ? 'No events found.\n' : `No events found in ${namespace} namespace.\n`);
    else out(printer?.print({ apiVersion: 'v1', kind: 'EventList', metadata: {}, items }) ?? toTable(items));
  },
});

async function selectorOf({ flags, session }: EventsInvocation): Promise<string> {
  if (!flags.for) return '';
  const [type = '', name = ''] = flags.for.split('/');
  if (!type || !name) throw new CliError('--for must be in resource/name form');
  const resource = findApiResource(await serverResources(session), type);
  if (!resource) throw new UnprefixedError(new UnknownResourceTypeError(type).message);
  return `involvedObject.kind=${resource.kind},${nameSelector(name, 'involvedObject.name')}`;
}

/** Returns a function for the rows of one table. Only its first result has the headers. */
function tableFormatter({ flags, io }: EventsInvocation): (events: readonly Event[]) => string {
  const headers = flags['no-headers'] ? [] : [['NAMESPACE', 'LAST SEEN', 'TYPE', 'REASON', 'OBJECT', 'MESSAGE']];
  const columnWidths: number[] = [];
  return (found) => {
    const rows = found.map((event) => {
      const {
        metadata,
        type,
        reason,
        involvedObject: { kind = '', name = '' },
        message = '',
      } = event;
      return [metadata.namespace, formatEventAge(event, io.now()), type, reason, `${kind}/${name}`, message.trim()];
    });
    const lines = [...headers.splice(0), ...rows].map((cells) =>
      cells.slice(flags['all-namespaces'] ? 0 : 1).join('\t'),
    );
    return `${alignColumns(lines.join('\n'), tableLayout, columnWidths)}\n`;
  };
}
