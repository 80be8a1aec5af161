import { readFileSync } from 'node:fs';
import { imageService, runtimeService } from '@wherry/cri';
import { differencesToPublished } from '@wherry/grpc/testing';
import { expect, test } from 'vitest';
import { downloaded } from '../../harness/node/containerd.ts';

test.each([runtimeService, imageService])('$name has the calls and fields of the published definition', (service) => {
  expect(differencesToPublished(service, readFileSync(downloaded('cri-api.proto'), 'utf8'))).toEqual([]);
});
