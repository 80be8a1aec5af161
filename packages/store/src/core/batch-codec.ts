import type { EtcdCompare, EtcdOperation, EtcdTxnRequest, KeyRange } from '../interface/etcd-store.ts';
import { BatchReader, BatchWriter } from './byte-codec.ts';
import type { Batch, Command } from './command.ts';

/*
 * The encoding of a batch, which is the data of a log entry. BatchWriter defines the encoding of the values.
 *
 *   byte version, origin, sequence, settledBelow, number of commands, and the commands
 *   command: a byte for its type, and its fields in order. Flags tell which optional fields follow. An optional field
 *            with the value 0 is not written
 *
 * A change that an older program would misread needs a new version.
 */
export const codecVersion = 1;

/** The maximum nesting of transactions in a valid batch. check-request.ts has a lower limit for requests. */
const maxTxnDepth = 32;

const commandTypes = [
  'txn',
  'leaseGrant',
  'leaseKeepAlive',
  'leaseRevoke',
  'compact',
  'alarm',
  'verify',
  'memberAttributes',
] as const satisfies Command['type'][];
const operationTypes = ['put', 'delete', 'range', 'txn'] as const satisfies EtcdOperation['type'][];
const compareTargets = [
  'version',
  'createRevision',
  'modRevision',
  'value',
  'lease',
] as const satisfies EtcdCompare['target'][];
const compareOperators = ['=', '!=', '<', '>'] as const satisfies EtcdCompare['op'][];
const alarmActions = ['raise', 'clear'] as const;
const alarmTypes = ['noSpace', 'corrupt'] as const;

export function encodeBatch({ origin, sequence, settledBelow, commands }: Batch): Uint8Array {
  let room = 64;
  for (const command of commands) room += estimateCommandSize(command);
  const writer = new BatchWriter(room);
  writer.byte(codecVersion);
  writer.number(origin);
  writer.number(sequence);
  writer.number(settledBelow);
  writer.number(commands.length);
  for (const command of commands) writeCommand(writer, command);
  return writer.finish();
}

/**
 * Decodes the output of encodeBatch(). The values in the result are views of `bytes`. Throws RangeError for invalid
 * data.
 */
export function decodeBatch(bytes: Uint8Array): Batch {
  const reader = new BatchReader(bytes);
  const version = reader.byte();
  if (version !== codecVersion) throw new RangeError(`the entry has the unknown version ${version}`);
  const origin = reader.number();
  const sequence = reader.number();
  const settledBelow = reader.number();
  const commands = readList(reader, readCommand);
  if (reader.remaining > 0) throw new RangeError('the entry continues after its batch');
  return { origin, sequence, settledBelow, commands };
}

/**
 * Estimates the encoded size of a command. The estimate is nearly always large enough, so that the buffer does not have
 * to grow.
 */
function estimateCommandSize(command: Command): number {
  return command.type === 'txn' ? estimateTxnSize(command.request) : 64;
}

function estimateTxnSize({ compares, success, failure }: EtcdTxnRequest): number {
  let room = 32;
  for (const { key } of compares) room += key.length + 32;
  for (const operation of success) room += estimateOperationSize(operation);
  for (const operation of failure) room += estimateOperationSize(operation);
  return room;
}

function estimateOperationSize(operation: EtcdOperation): number {
  if (operation.type === 'txn') return 64;
  return operation.key.length + 64 + (operation.type === 'put' ? operation.value.length : 0);
}

function writeCommand(writer: BatchWriter, command: Command): void {
  writer.byte(commandTypes.indexOf(command.type));
  switch (command.type) {
    case 'txn':
      return writeTxn(writer, command.request);
    case 'leaseGrant':
      writer.number(command.id);
      return writer.number(command.ttlSeconds);
    case 'leaseKeepAlive':
      return writer.number(command.id);
    case 'leaseRevoke':
      writer.number(command.id);
      // The time is stored plus one, because 0 means that it is absent.
      return writer.number(command.expiredByMs === undefined ? 0 : Math.floor(command.expiredByMs) + 1);
    case 'compact':
      return writer.number(command.revision);
    case 'alarm':
      writer.byte(alarmActions.indexOf(command.action));
      writer.byte(alarmTypes.indexOf(command.alarm.type));
      return writer.number(command.alarm.member);
    case 'verify':
      writer.number(command.revision);
      return writer.number(command.chain);
    case 'memberAttributes':
      writer.number(command.id);
      writer.text(command.name);
      writer.number(command.clientUrls.length);
      for (const url of command.clientUrls) writer.text(url);
  }
}

function readCommand(reader: BatchReader): Command {
  const type = enumValue(commandTypes, reader.byte());
  switch (type) {
    case 'txn':
      return { type, request: readTxn(reader, 1) };
    case 'leaseGrant':
      return { type, id: reader.number(), ttlSeconds: reader.number() };
    case 'leaseKeepAlive':
      return { type, id: reader.number() };
    case 'leaseRevoke': {
      const id = reader.number();
      const expiredBy = reader.number();
      return expiredBy === 0 ? { type, id } : { type, id, expiredByMs: expiredBy - 1 };
    }
    case 'compact':
      return { type, revision: reader.number() };
    case 'alarm': {
      const action = enumValue(alarmActions, reader.byte());
      const alarmType = enumValue(alarmTypes, reader.byte());
      return { type, action, alarm: { type: alarmType, member: reader.number() } };
    }
    case 'verify':
      return { type, revision: reader.number(), chain: reader.number() };
    case 'memberAttributes':
      return { type, id: reader.number(), name: reader.text(), clientUrls: readList(reader, () => reader.text()) };
  }
}

function writeTxn(writer: BatchWriter, { compares, success, failure }: EtcdTxnRequest): void {
  writer.number(compares.length);
  for (const compare of compares) writeCompare(writer, compare);
  writer.number(success.length);
  for (const operation of success) writeOperation(writer, operation);
  writer.number(failure.length);
  for (const operation of failure) writeOperation(writer, operation);
}

function readTxn(reader: BatchReader, depth: number): EtcdTxnRequest {
  if (depth > maxTxnDepth) throw new RangeError('transactions are nested too deeply');
  const operation = (): EtcdOperation => readOperation(reader, depth);
  return {
    compares: readList(reader, readCompare),
    success: readList(reader, operation),
    failure: readList(reader, operation),
  };
}

/*
 * The first byte of a compare has its target in the three lowest bits and its operator in the next two. This bit means
 * that the range has an end.
 */
const rangedCompare = 0x80;

function writeCompare(writer: BatchWriter, compare: EtcdCompare): void {
  const head = compareTargets.indexOf(compare.target) | (compareOperators.indexOf(compare.op) << 3);
  writer.byte(head | (isRanged(compare) ? rangedCompare : 0));
  writeRange(writer, compare);
  if (compare.target === 'value') writer.bytes(compare.value);
  else writer.number(compare.value);
}

function readCompare(reader: BatchReader): EtcdCompare {
  const head = reader.byte();
  const target = enumValue(compareTargets, head & 7);
  const op = enumValue(compareOperators, (head >> 3) & 3);
  if ((head & 0x60) !== 0) throw new RangeError(`unknown compare ${head}`);
  const range = readRange(reader, (head & rangedCompare) !== 0);
  return target === 'value'
    ? { ...range, target, op, value: reader.bytes() }
    : { ...range, target, op, value: reader.number() };
}

/* The first byte of an operation has its type in the two lowest bits. These bits tell which optional fields follow. */
const operationFlags = {
  rangeEnd: 4,
  lease: 8,
  ignoreValue: 16,
  ignoreLease: 32,
  revision: 8,
  limit: 16,
  countOnly: 32,
};

function writeOperation(writer: BatchWriter, operation: EtcdOperation): void {
  const type = operationTypes.indexOf(operation.type);
  switch (operation.type) {
    case 'put': {
      const { lease = 0, ignoreValue, ignoreLease } = operation;
      const ignored =
        (ignoreValue === true ? operationFlags.ignoreValue : 0) |
        (ignoreLease === true ? operationFlags.ignoreLease : 0);
      writer.byte(type | (lease === 0 ? 0 : operationFlags.lease) | ignored);
      writer.string(operation.key);
      if (lease !== 0) writer.number(lease);
      return writer.bytes(operation.value);
    }
    case 'delete':
      writer.byte(type | (isRanged(operation) ? operationFlags.rangeEnd : 0));
      return writeRange(writer, operation);
    case 'range': {
      const { revision = 0, limit = 0, countOnly } = operation;
      let flags = 0;
      if (isRanged(operation)) flags |= operationFlags.rangeEnd;
      if (revision !== 0) flags |= operationFlags.revision;
      if (limit !== 0) flags |= operationFlags.limit;
      if (countOnly === true) flags |= operationFlags.countOnly;
      writer.byte(type | flags);
      writeRange(writer, operation);
      if (revision !== 0) writer.number(revision);
      if (limit !== 0) writer.number(limit);
      return;
    }
    case 'txn':
      writer.byte(type);
      return writeTxn(writer, operation);
  }
}

function readOperation(reader: BatchReader, depth: number): EtcdOperation {
  const head = reader.byte();
  const has = (bit: number): boolean => (head & bit) !== 0;
  if (head >= 64) throw new RangeError(`unknown operation ${head}`);
  const type = enumValue(operationTypes, head & 3);
  switch (type) {
    case 'put': {
      const key = reader.string();
      const lease = has(operationFlags.lease) ? { lease: reader.number() } : {};
      const ignored = {
        ...(has(operationFlags.ignoreValue) ? { ignoreValue: true } : {}),
        ...(has(operationFlags.ignoreLease) ? { ignoreLease: true } : {}),
      };
      return { type, key, value: reader.bytes(), ...lease, ...ignored };
    }
    case 'delete':
      return { type, ...readRange(reader, has(operationFlags.rangeEnd)) };
    case 'range': {
      const range = readRange(reader, has(operationFlags.rangeEnd));
      const revision = has(operationFlags.revision) ? { revision: reader.number() } : {};
      const limit = has(operationFlags.limit) ? { limit: reader.number() } : {};
      return { type, ...range, ...revision, ...limit, ...(has(operationFlags.countOnly) ? { countOnly: true } : {}) };
    }
    case 'txn':
      return { type, ...readTxn(reader, depth + 1) };
  }
}

function isRanged({ rangeEnd }: KeyRange): boolean {
  return rangeEnd !== undefined && rangeEnd !== '';
}

function writeRange(writer: BatchWriter, { key, rangeEnd }: KeyRange): void {
  writer.string(key);
  if (rangeEnd !== undefined && rangeEnd !== '') writer.string(rangeEnd);
}

function readRange(reader: BatchReader, isRange: boolean): KeyRange {
  const key = reader.string();
  return isRange ? { key, rangeEnd: reader.string() } : { key };
}

/**
 * Reads a list. The list cannot have more elements than there are bytes left, so damaged data cannot cause a large
 * allocation.
 */
function readList<T>(reader: BatchReader, read: (reader: BatchReader) => T): T[] {
  const count = reader.count();
  const things: T[] = [];
  for (let i = 0; i < count; i++) things.push(read(reader));
  return things;
}

function enumValue<T>(things: readonly T[], place: number): T {
  const thing = things[place];
  if (thing === undefined) throw new RangeError(`unknown enum value ${place}`);
  return thing;
}
