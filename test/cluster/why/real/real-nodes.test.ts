import { testSetUps } from '../test-set-ups.ts';
import { realTarget } from './cluster.ts';

testSetUps(async () => realTarget(), { hasNodes: true });
