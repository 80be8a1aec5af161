import { describe, expect, test } from 'vitest';
import type { UdpServicePort } from '@wherry/service-rules';
import { parseConntrackFlows, findStaleUdpFlows } from './udp-flows.ts';

const printed = `udp      17 29 src=10.244.0.9 dst=10.96.0.10 sport=40001 dport=53 src=10.244.0.5 dst=10.244.0.9 sport=53 dport=40001 [ASSURED] mark=0 use=1
udp      17 29 src=10.244.0.9 dst=10.96.0.10 sport=40002 dport=53 src=10.244.0.6 dst=10.244.0.9 sport=53 dport=40002 mark=0 use=1
udp      17 10 src=10.244.0.9 dst=10.96.0.10 sport=40003 dport=53 [UNREPLIED] src=10.96.0.10 dst=10.244.0.9 sport=53 dport=40003 mark=0 use=1
udp      17 29 src=192.168.1.2 dst=192.168.1.1 sport=5 dport=30053 src=10.244.0.6 dst=10.244.0.1 sport=53 dport=61000 mark=0 use=1
udp      17 29 src=10.244.0.9 dst=8.8.8.8 sport=5 dport=30053 src=8.8.8.8 dst=192.168.1.1 sport=30053 dport=5 mark=0 use=1
tcp      6 29 ESTABLISHED src=10.244.0.9 dst=10.96.0.10 sport=5 dport=53 src=10.244.0.6 dst=10.244.0.9 sport=53 dport=5 mark=0 use=1
nonsense
`;

const dns: UdpServicePort = { addresses: ['10.96.0.10'], port: 53, nodePort: 30053, endpoints: ['10.244.0.5:53'] };
const own = ['192.168.1.1'];

describe('parseFlows', () => {
  test('returns the destination and the replying address of UDP flows', () => {
    const flows = parseConntrackFlows(printed);
    expect(flows).toHaveLength(5);
    expect(flows[0]).toEqual({ destination: '10.96.0.10', port: 53, answeredBy: '10.244.0.5:53' });
    expect(flows[2]).toEqual({ destination: '10.96.0.10', port: 53, answeredBy: '10.96.0.10:53' });
  });
});

describe('staleFlows', () => {
  test('finds flows to removed endpoints and flows without an endpoint, and ignores other traffic', () => {
    expect(findStaleUdpFlows(parseConntrackFlows(printed), { current: [dns], removed: [], own })).toEqual([
      { destination: '10.96.0.10', port: 53, answeredBy: '10.244.0.6:53' },
      { destination: '10.96.0.10', port: 53, answeredBy: '10.96.0.10:53' },
      { destination: '192.168.1.1', port: 30053, answeredBy: '10.244.0.6:53' },
    ]);
  });

  test('finds nothing if all flows match the rules', () => {
    const all = { ...dns, endpoints: ['10.244.0.5:53', '10.244.0.6:53', '10.96.0.10:53'] };
    expect(findStaleUdpFlows(parseConntrackFlows(printed), { current: [all], removed: [], own })).toEqual([]);
    expect(findStaleUdpFlows(parseConntrackFlows(printed), { current: [], removed: [], own })).toEqual([]);
  });

  test('finds flows to the endpoints of a deleted Service, unless a new one has its address', () => {
    const removed = [{ ...dns, endpoints: ['10.244.0.6:53'] }];
    expect(findStaleUdpFlows(parseConntrackFlows(printed), { current: [], removed, own })).toEqual([
      { destination: '10.96.0.10', port: 53, answeredBy: '10.244.0.6:53' },
      { destination: '192.168.1.1', port: 30053, answeredBy: '10.244.0.6:53' },
    ]);
    const current = [{ ...dns, endpoints: ['10.244.0.5:53', '10.244.0.6:53', '10.96.0.10:53'] }];
    expect(findStaleUdpFlows(parseConntrackFlows(printed), { current, removed, own })).toEqual([]);
  });

  test('finds flows to another port of an endpoint', () => {
    const current = [{ ...dns, endpoints: ['10.244.0.5:5353'] }];
    expect(findStaleUdpFlows(parseConntrackFlows(printed), { current, removed: [], own })).toContainEqual({
      destination: '10.96.0.10',
      port: 53,
      answeredBy: '10.244.0.5:53',
    });
  });

  test('returns equal flows once', () => {
    const current = [{ ...dns, nodePort: undefined }];
    expect(findStaleUdpFlows(parseConntrackFlows(printed + printed), { current, removed: [], own: [] })).toHaveLength(
      2,
    );
  });
});
