import { readFileSync } from 'node:fs';
import { imageService, runtimeService } from '@wherry/grpc/cri';
import { differencesToPublished } from '@wherry/grpc/testing';
import { expect, test } from 'vitest';
import { programPath } from '../../harness/programs.ts';

test.each([runtimeService, imageService])('$name has the calls and fields of the published definition', (service) => {
  expect(differencesToPublished(service, readFileSync(programPath('cri-api.proto'), 'utf8'))).toEqual([]);
});
