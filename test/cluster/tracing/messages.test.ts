import { readFileSync } from 'node:fs';
import { differencesToPublished } from '@wherry/grpc/testing';
import { traceService } from '@wherry/tracing/testing';
import { expect, test } from 'vitest';
import { protoFiles } from './proto-files.ts';

test('the messages of OTLP have the published numbers and types', () => {
  const [service = '', ...imported] = protoFiles.map((path) => readFileSync(path, 'utf8'));
  expect(differencesToPublished(traceService, service, imported)).toEqual([]);
});
