import { afterAll } from 'vitest';
import { testSetUps } from '../test-set-ups.ts';
import { startRealCluster, stopRealCluster } from './cluster.ts';

afterAll(stopRealCluster);
testSetUps(startRealCluster, { hasNodes: true });
