import { afterAll, beforeAll, describe } from 'vitest';
import { clusterIPCases, endpointCases, udpCases } from './cluster-ip-cases.ts';
import { PacketCluster } from './cluster.ts';
import { dualStackCases } from './dual-stack-cases.ts';
import { balancerCases, externalCases } from './external-cases.ts';
import { ipvsCases } from './ipvs-cases.ts';
import { policyCases } from './policy-cases.ts';
import { poolCases } from './pool-cases.ts';
import { selectedModes, selectedStacks, stacks } from './selection.ts';

/** The same packets for each mode of kube-proxy in WHERRY_PROXY_MODES, and each stack in WHERRY_IP_FAMILIES. */
for (const mode of selectedModes) {
  for (const stack of selectedStacks) {
    describe(`${mode} ${stack}`, () => {
      const cluster = new PacketCluster(mode, stacks[stack]);
      beforeAll(() => cluster.start());
      afterAll(() => cluster[Symbol.asyncDispose]());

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
