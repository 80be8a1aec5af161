import { getHeapStatistics } from 'node:v8';
import { countFields, maxFields, tooManyFields, tooManyRequests, type Schema } from '@wherry/apimachinery';
import type { Entry } from '../cache/entry.ts';
import { isResting, pause } from '../event-loop/time-slices.ts';
import type { RequestContext } from './context.ts';

/*
 * A write keeps several forms of its object in memory, together up to a kilobyte for each field. So the number of
 * requests in flight is no limit for their memory. Large writes reserve their fields here, and wait if there is no room.
 */

/** The number of fields of all large writes in progress: two and a half of the largest objects for each GiB of heap. */
const capacity = Math.max(1.25, (2.5 * getHeapStatistics().heap_size_limit) / 2 ** 30) * maxFields;
/** Writes with fewer fields need no reservation. */
const freeFields = 2_000;
/** Before a body is parsed, its size is the estimate for its fields. The shortest field in JSON is `{},`. */
const minFieldBytes = 3;
/** This much text needs the memory of one field. */
const textBytesPerField = 50;

interface Reservation {
  fields: number;
  /** The object that the request changes, if it exists. */
  readonly stored: Entry | undefined;
}

const reservations = new WeakMap<RequestContext, Reservation>();
const waiting = new Map<Reservation, () => void>();
let reservedFields = 0;

/** Runs the handler of a write as soon as there is room for its object. */
export async function withFieldBudget<T>(
  context: RequestContext,
  stored: Entry | undefined,
  handle: () => Promise<T>,
): Promise<T> {
  const fields = chargedFields(((context.body?.length ?? 0) + (stored?.byteLength ?? 0)) / minFieldBytes);
  const reservation = { fields, stored };
  reservations.set(context, reservation);
  const hasRoom = reservedFields + fields <= capacity;
  if (hasRoom) reservedFields += fields;
  else await waitForRoom(reservation, context.signal);
  try {
    if (!hasRoom || (fields > 0 && isResting())) await pause();
    return await handle();
  } finally {
    resize(reservation, 0);
  }
}

/**
 * Checks the number of fields of a body or of the object that results from it, and corrects the reservation. Aliases,
 * patches and defaults can make an object much larger than its body.
 * @throws {StatusError} 413 if there are too many fields, and 429 if there is no room for them now
 */
export function chargeFields(context: RequestContext, schema: Schema, value: unknown): void {
  const count = countFields(schema, value);
  const reservation = reservations.get(context);
  const stored = reservation?.stored;
  // A stored object can have more fields, from defaults or from an earlier release. It must remain possible to change it.
  if (count > maxFields && !(stored && count <= countFields(schema, stored.object) + freeFields)) throw tooManyFields();
  if (reservation === undefined) return;
  const textFields = (context.body?.length ?? 0) / textBytesPerField;
  const fields = chargedFields(count + textFields + (stored?.byteLength ?? 0) / minFieldBytes);
  if (reservedFields - reservation.fields + fields > capacity)
    throw tooManyRequests('too many large objects are being written, please try again later', 1);
  resize(reservation, fields);
}

function chargedFields(fields: number): number {
  return fields < freeFields ? 0 : Math.min(maxFields, Math.ceil(fields));
}

function waitForRoom(reservation: Reservation, disconnected: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const leave = (): void => {
      waiting.delete(reservation);
      reject(tooManyRequests('the request ended while it waited for other large writes', 1));
    };
    if (disconnected.aborted) return leave();
    disconnected.addEventListener('abort', leave, { once: true });
    waiting.set(reservation, () => {
      disconnected.removeEventListener('abort', leave);
      resolve();
    });
  });
}

/** Changes a reservation, and starts the waiting writes that now fit, the oldest first. */
function resize(reservation: Reservation, fields: number): void {
  const isSmaller = fields < reservation.fields;
  reservedFields += fields - reservation.fields;
  reservation.fields = fields;
  if (!isSmaller) return;
  for (const [next, start] of waiting) {
    if (reservedFields + next.fields > capacity) continue;
    reservedFields += next.fields;
    waiting.delete(next);
    start();
  }
}
