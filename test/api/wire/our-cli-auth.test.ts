import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCertificateRequest } from '@wherry/pki/certificate-request';
import { oldAndNew } from '../../harness/programs.ts';
import { access } from './command-lines/access.ts';
import { startControlPlane, type ControlPlane } from './control-plane.ts';
import { runBothSides } from './side-by-side.ts';

/** Compares the commands of `wherry` for authentication and authorization with those of the newest kubectl. */
let plane: ControlPlane;
beforeAll(async () => {
  plane = await startControlPlane();
});
afterAll(() => plane?.stop());

const newest = oldAndNew.at(-1);
const { request } = await createCertificateRequest({ commonName: 'jane', organizations: [] });

describe('wherry has the same output as kubectl 1.36', () => {
  test.for(access(Buffer.from(request).toString('base64')))('$name', async (scenario) => {
    expect(newest?.name).toBe('kubectl 1.36');
    const { theirs, ours } = await runBothSides(plane, newest?.path ?? '', scenario);
    expect(ours).toEqual(theirs);
  });
});
