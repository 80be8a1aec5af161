import { badRequest, notAcceptable } from '@wherry/apimachinery';
import type { Served } from '../../registry/served.ts';
import type { RequestContext } from '../../request/context.ts';
import {
  jsonMediaType,
  negotiateFormat,
  protobufMediaType,
  yamlMediaType,
  type MediaType,
  type SupportedFormats,
  type MetaKindTransform,
} from '../negotiate.ts';
import { createObjectForm, createPartialMetadataForm, type JsonForm } from './json-form.ts';
import { createJsonView, type JsonView, type ObjectView } from './json-view.ts';
import { createTableForm, type IncludeObject } from './table-form.ts';
import { TableRows } from './table-rows.ts';

/** The views of a resource. They are created once. */
interface ResourceViews {
  readonly form: JsonForm;
  readonly view: JsonView;
  readonly rows: TableRows;
  protobuf: ObjectView | undefined;
}

type Reading = 'get' | 'list' | 'watch';

const viewsByResource = new WeakMap<Served, ResourceViews>();
const partialForms = new Map([
  ['v1', createPartialMetadataForm('v1')],
  ['v1beta1', createPartialMetadataForm('v1beta1')],
]);
const partialProtobufViews = new Map<string, ObjectView>();
const mediaTypes = [jsonMediaType, yamlMediaType, protobufMediaType] as const;
const watchedTypes = [jsonMediaType, protobufMediaType] as const;

function viewsOf(served: Served): ResourceViews {
  let found = viewsByResource.get(served);
  if (found === undefined) {
    const form = createObjectForm(served);
    found = { form, view: createJsonView(form), rows: new TableRows(served), protobuf: undefined };
    viewsByResource.set(served, found);
  }
  return found;
}

/**
 * Returns the view for the response to a write. The view always creates JSON, which encodeAnswer converts to the format
 * that the client prefers. Throws 406 if the client accepts no supported format, before anything is written.
 */
export function selectView(context: RequestContext, served: Served): JsonView {
  const accept = context.headers.accept;
  if (accept === undefined || accept === jsonMediaType || accept === '*/*') return viewsOf(served).view;
  const found = negotiateFormat(accept, offerOf(served, mediaTypes));
  if (found === undefined) throw notAcceptable(mediaTypes);
  return createViewOf(context, served, found.transform, undefined, createJsonView);
}

/**
 * Checks the requested format for objects that are created but not stored, such as access reviews. They cannot be
 * returned as a Table. Returns the version of PartialObjectMetadata if the client requests it, and undefined for the
 * complete object. Throws 406 if the client accepts no supported format.
 */
export function selectCreatedForm({ headers: { accept } }: RequestContext): string | undefined {
  if (accept === undefined || accept === jsonMediaType || accept === '*/*') return undefined;
  const found = negotiateFormat(accept, { mediaTypes, allows: (_, transform) => transform?.as !== 'Table' });
  if (found === undefined) throw notAcceptable(mediaTypes);
  return found.transform?.version;
}

/**
 * Returns the view for a read, in the format that the client prefers. Throws 406 if the client accepts no supported
 * format.
 */
export function selectReadView(
  context: RequestContext,
  served: Served,
  reading: Reading,
): ObjectView | Promise<ObjectView> {
  const accept = context.headers.accept;
  if (accept === undefined || accept === jsonMediaType || accept === '*/*') return viewsOf(served).view;
  const offered = reading === 'watch' ? watchedTypes : mediaTypes;
  const found = negotiateFormat(accept, offerOf(served, offered));
  if (found === undefined)
    throw notAcceptable(reading === 'watch' ? offered.map((type) => `${type};stream=watch`) : offered);
  const { mediaType, transform } = found;
  if (mediaType === jsonMediaType) return createViewOf(context, served, transform, reading, createJsonView);
  if (mediaType === yamlMediaType) {
    return import('./yaml-view.ts').then(({ createYamlView }) =>
      createViewOf(context, served, transform, reading, createYamlView),
    );
  }
  return protobufView(served, transform, reading);
}

function offerOf(served: Served, offered: readonly MediaType[]): SupportedFormats {
  return {
    mediaTypes: offered,
    allows(mediaType, transform) {
      if (mediaType !== protobufMediaType) return true;
      // Custom resources have no protobuf encoding, but PartialObjectMetadata has one.
      return transform === undefined ? !served.resource.custom : transform.as !== 'Table';
    },
  };
}

function createViewOf<V extends ObjectView>(
  context: RequestContext,
  served: Served,
  transform: MetaKindTransform | undefined,
  reading: Reading | undefined,
  create: (form: JsonForm) => V,
): V {
  const { form, rows } = viewsOf(served);
  if (transform === undefined) return create(form);
  const { as, version } = transform;
  if (as !== 'Table') {
    checkPartial(as, reading);
    return create(partialForms.get(version)!);
  }
  const include = includeObjectOf(context);
  const included = include === 'Object' ? form : partialForms.get(version);
  const object = include === 'None' ? undefined : included;
  // The ages in a list are calculated for the time of the request, and those in a watch for the time of the event.
  const now = reading === 'watch' ? context.clock : () => context.now;
  return create(createTableForm(served, rows, { version, now, include, object }));
}

async function protobufView(
  served: Served,
  transform: MetaKindTransform | undefined,
  reading: Reading,
): Promise<ObjectView> {
  const { createPartialMetadataProtobufView, createProtobufView } = await import('./protobuf-view.ts');
  if (transform === undefined) return (viewsOf(served).protobuf ??= createProtobufView(served));
  checkPartial(transform.as, reading);
  let view = partialProtobufViews.get(transform.version);
  if (view === undefined) {
    view = createPartialMetadataProtobufView(transform.version);
    partialProtobufViews.set(transform.version, view);
  }
  return view;
}

/**
 * Checks the requested kind. As in upstream, it must be PartialObjectMetadataList for lists, and PartialObjectMetadata
 * otherwise. Throws 406.
 */
function checkPartial(as: string, reading: Reading | undefined): void {
  if (reading === undefined) return;
  const isList = reading === 'list';
  if (isList === (as === 'PartialObjectMetadataList')) return;
  const message = isList
    ? 'you requested PartialObjectMetadata, but the requested object is a list'
    : 'you requested PartialObjectMetadataList, but the requested object is not a list';
  const error = notAcceptable([]);
  error.status.message = message;
  throw error;
}

function includeObjectOf(context: RequestContext): IncludeObject {
  const value = context.query.get('includeObject') ?? '';
  if (value === '') return 'Metadata';
  if (value === 'None' || value === 'Metadata' || value === 'Object') return value;
  throw badRequest(`unrecognized includeObject value: ${JSON.stringify(value)}`);
}
