import {
  localPath,
  volumeAnnotations,
  volumeMove,
  type PersistentVolume,
  type PersistentVolumeClaim,
} from '@wherry/api';
import { expect, test } from 'vitest';
import { volumeRowsOf } from './volume-rows.ts';

function movingVolumeOn(node: string): PersistentVolume {
  const annotations = {
    [volumeAnnotations.provisionedBy]: localPath.provisioner,
    [volumeAnnotations.selectedNode]: node,
    [volumeMove.annotation]: JSON.stringify({ version: 1, step: 'switching' }),
  };
  return { metadata: { name: 'v', annotations }, spec: {} };
}

test('while a move replaces a volume, neither folder looks unused, and the record has no row', () => {
  const claim: PersistentVolumeClaim = { metadata: { name: 'db', namespace: 'shop' }, spec: { volumeName: 'v' } };
  const annotations = { [volumeMove.replacementAnnotation]: JSON.stringify(movingVolumeOn('b')) };
  const record = { metadata: { name: 'v.replacement', annotations }, spec: {} };
  const folder = { volume: 'v', claim: 'shop/db', path: '/v', role: 'current', isMissing: false } as const;
  const folders = ['a', 'b'].map((node) => ({ ...folder, node }));
  const rowsWith = (...volumes: PersistentVolume[]): string[] =>
    volumeRowsOf([claim], volumes, { folders, read: ['a', 'b'], unread: [] }).map(
      ({ node, status }) => `${node} ${status}`,
    );
  expect(rowsWith(movingVolumeOn('a'), record)).toEqual(['a Moving', 'b Moving']);
  expect(rowsWith(record)).toEqual(['b Moving', 'a Moving']);
});
