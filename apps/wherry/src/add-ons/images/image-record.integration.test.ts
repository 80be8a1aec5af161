import { join } from 'node:path';
import { expect, test } from 'vitest';
import { damageCases, damages } from '@wherry/harness/file-damage';
import { clusterPaths } from '../../host/paths.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { recordImage, wantedImages } from './image-record.ts';

test.each(damageCases(['images.json']))(
  '%s is written again if it is %s, with one tag for each app',
  (file, damage) => {
    const paths = clusterPaths(temporaryFolder());
    const common = wantedImages(paths);
    expect(common).toContain('wherry/cluster-dns:1');
    recordImage(paths, 'wherry/demo:1');
    damages[damage](join(paths.state, file));
    expect(wantedImages(paths)).toEqual(common);
    for (const name of ['cluster-dns:old', 'demo:1', 'cluster-dns:new']) recordImage(paths, `wherry/${name}`);
    expect(wantedImages(paths)).toEqual([...common, 'wherry/demo:1', 'wherry/cluster-dns:new']);
  },
);
