import { afterAll, beforeAll, describe } from 'vitest';
import { PacketCluster } from './cluster.ts';
import { clusterIPCases, endpointCases, udpCases } from './cluster-ip-cases.ts';
import { dualStackCases } from './dual-stack-cases.ts';
import { balancerCases, externalCases } from './external-cases.ts';
import { ipvsCases } from './ipvs-cases.ts';
import { policyCases } from './policy-cases.ts';
import { poolCases } from './pool-cases.ts';
import { selectedModes, selectedStacks, stacks, waitMs } from './selection.ts';

/** The same packets for each mode of kube-proxy and each IP family. scripts/packet-test explains how to select them. */
for (const mode of selectedModes) {
  for (const stack of selectedStacks) {
    describe(`${mode} ${stack}`, { timeout: 5 * waitMs }, () => {
      const cluster = new PacketCluster(mode, stacks[stack]);
      beforeAll(() => cluster.start(), 5 * waitMs);
      afterAll(() => cluster[Symbol.asyncDispose](), waitMs);

      if (stack === 'dual') {
        describe('a Service', () => dualStackCases(cluster));
      } else {
        describe('a cluster IP', () => clusterIPCases(cluster));
        describe('endpoints', () => endpointCases(cluster));
        describe('an active UDP client', () => udpCases(cluster));
        describe('NodePorts, external IPs and load balancers', () => externalCases(cluster));
        describe('a load balancer', () => balancerCases(cluster));
        if (!cluster.isUpstream) describe('an address from the pool', () => poolCases(cluster));
      }
      if (!cluster.isUpstream) describe('NetworkPolicies', () => policyCases(cluster));
      if (mode === 'ipvs' && stack !== 'dual') describe('virtual servers', () => ipvsCases(cluster));
    });
  }
}
