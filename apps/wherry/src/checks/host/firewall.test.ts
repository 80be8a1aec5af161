import { expect, test } from 'vitest';
import { readPage } from '@wherry/harness/pages/markdown';
import { describeUfw, evaluateFirewall, parseFirewalldZone, parseUfwStatus } from './firewall.ts';

const ranges = { podRange: '10.244.0.0/16', hostRange: '192.0.2.0/24' };

test('without its rules, ufw gets a command for each', () => {
  const allowed = parseUfwStatus(`Status: active

To                         Action      From
--                         ------      ----
22/tcp                     ALLOW       Anywhere
8472/udp                   ALLOW IN    Anywhere
10250/tcp                  DENY        Anywhere
22/tcp (v6)                ALLOW       Anywhere (v6)
`);
  expect(allowed).toEqual(['22/tcp', '8472/udp']);
  expect(evaluateFirewall({ program: 'ufw', allowed, ...ranges }, 'worker')).toMatchObject({
    ok: false,
    problem: 'ufw blocks traffic of the cluster: 10250/tcp, 10256/tcp, 10.244.0.0/16',
    remedy:
      'ufw allow 10250/tcp && ufw allow proto tcp from 192.0.2.0/24 to any port 10256 && ufw allow from 10.244.0.0/16',
  });
});

test('firewalld gets the ports in the default zone and the pods in the trusted zone', () => {
  const allowed = ['6443/tcp', '2379/tcp', '2380/tcp', '10256/tcp'];
  expect(evaluateFirewall({ program: 'firewalld', allowed, ...ranges }, 'control-plane').remedy).toBe(
    'firewall-cmd --permanent --add-port=10250/tcp && ' +
      `firewall-cmd --permanent --add-rich-rule='rule family="ipv4" source address="192.0.2.0/24" port port="8472" protocol="udp" accept' && ` +
      'firewall-cmd --permanent --zone=trusted --add-source=10.244.0.0/16 && firewall-cmd --reload',
  );
});

test('the tunnels between nodes are open only to the segment of the hosts', () => {
  const allowed = ['10250/tcp', '10256/tcp', ranges.podRange];
  const { remedy } = evaluateFirewall({ program: 'ufw', allowed, ...ranges }, 'worker');
  expect(remedy).toBe('ufw allow proto udp from 192.0.2.0/24 to any port 8472');
});

test('a firewall with all rules is no problem', () => {
  const allowed = ['10250/tcp', '10256/tcp', '8472/udp', ranges.podRange];
  expect(evaluateFirewall({ program: 'ufw', allowed, ...ranges }, 'worker').ok).toBe(true);
});

test.each([
  [
    'ranges and lists of ports',
    '2379:2380/tcp ALLOW IN Anywhere\n6443,10250,10256/tcp ALLOW IN Anywhere\n8472 ALLOW IN 192.0.2.0/24',
    '10.244.0.0/16',
  ],
  ['trusted networks', 'Anywhere ALLOW IN 192.0.0.0/16\nAnywhere ALLOW IN 10.0.0.0/8', undefined],
  ['a default that allows everything', 'Default: allow (incoming), allow (outgoing), deny (routed)', undefined],
  ['one port for pods', 'Anywhere ALLOW IN 192.0.2.0/24\n53 ALLOW IN 10.244.0.0/16', '10.244.0.0/16'],
  ['rules for outgoing traffic', 'Anywhere ALLOW IN 192.0.2.0/24\nAnywhere ALLOW OUT 10.244.0.0/16', '10.244.0.0/16'],
])('ufw with %s', (_, rules, blocked) => {
  const { problem } = evaluateFirewall({ program: 'ufw', allowed: parseUfwStatus(rules), ...ranges }, 'control-plane');
  expect(problem?.split(': ')[1]).toBe(blocked);
});

test("firewalld is checked and repaired in the zone of the node's interface", () => {
  const allowed = parseFirewalldZone(`internal (active)
  target: default
  ports: 2379-2380/tcp 6443/tcp 10256/tcp
  source-ports: 10250/tcp
  rich rules:
\trule family="ipv4" source address="192.0.2.0/24" port port="8472" protocol="udp" accept
`);
  const firewall = {
    program: 'firewalld' as const,
    zone: 'internal',
    allowed: [...allowed, ranges.podRange],
    ...ranges,
  };
  expect(evaluateFirewall(firewall, 'control-plane').remedy).toBe(
    'firewall-cmd --permanent --zone=internal --add-port=10250/tcp && firewall-cmd --reload',
  );
});

test('the rules for one IP family do not count for the other', () => {
  const ipv6 = { podRange: 'fd00:10:244::/56', hostRange: '2001:db8::/64' };
  const status = `10250,10256/tcp (v6)  ALLOW IN  Anywhere (v6)
8472/udp        ALLOW IN  192.0.2.0/24
Anywhere (v6)   ALLOW IN  fd00:10:244::/56`;
  expect(parseUfwStatus(status, 4)).toEqual(['8472/udp']);
  expect(evaluateFirewall({ program: 'ufw', allowed: parseUfwStatus(status, 6), ...ipv6 }, 'worker').remedy).toBe(
    'ufw allow proto udp from 2001:db8::/64 to any port 8472',
  );
  const zone =
    'ports: 10250/tcp\n\trule family="ipv4" source address="192.0.2.0/24" port port="8472" protocol="udp" accept';
  const allowed = [...parseFirewalldZone(zone, 6), ipv6.podRange];
  expect(evaluateFirewall({ program: 'firewalld', allowed, ...ipv6 }, 'worker').remedy).toContain(
    'rule family="ipv6" source address="2001:db8::/64" port port="8472"',
  );
});

test('with host-gw, firewalld must also forward packets from the hosts to pods', () => {
  const allowed = ['10250/tcp', '10256/tcp', '8472/udp', ranges.podRange];
  const firewall = { program: 'firewalld', allowed, podPolicy: 'absent', ...ranges } as const;
  expect(evaluateFirewall(firewall, 'worker').problem).toMatch(/: from 192.0.2.0\/24 to pods$/);
  expect(evaluateFirewall({ ...firewall, podPolicy: 'incomplete' }, 'worker').remedy).not.toContain('--new-policy');
  expect(evaluateFirewall({ ...firewall, allowed: [...allowed, ranges.hostRange] }, 'worker').ok).toBe(true);
});

test.each([
  ['10250/tcp ALLOW IN 203.0.113.0/24', false],
  ['10250/tcp ALLOW IN 192.0.2.7', true],
  ['10000:11000/tcp DENY IN Anywhere\n10250/tcp ALLOW IN Anywhere', false],
  ['10250/tcp ALLOW IN Anywhere\n10000:11000/tcp DENY IN Anywhere', true],
  ['Default: allow (incoming)\n10250 REJECT IN Anywhere', false],
])('the sources and the order of the rules %j count', (rules, ok) => {
  const status = `10256/tcp ALLOW IN Anywhere\n${rules}\n8472/udp ALLOW IN Anywhere\nAnywhere ALLOW IN 10.244.0.0/16`;
  expect(evaluateFirewall(describeUfw(status, ranges), 'worker').ok).toBe(ok);
});

test('the only host of a cluster needs no open port', () => {
  const { remedy } = evaluateFirewall({ program: 'ufw', allowed: [], isAlone: true, ...ranges }, 'control-plane');
  expect(remedy).toBe('ufw allow from 10.244.0.0/16');
});

function portsFor(backend: string, exportsNfs = false): string[] {
  const { problem = '' } = evaluateFirewall(
    { program: 'ufw', allowed: [], backend, exportsNfs, ...ranges },
    'control-plane',
  );
  return problem.match(/\d+\/(tcp|udp)/g) ?? [];
}

test('the check knows the same ports as the manual', () => {
  const cells = readPage('docs/several-hosts.md').rows.map(([first = '']) => first);
  const documented = cells.filter((cell) => /^\d.*\/(tcp|udp)/.test(cell)).flatMap((cell) => cell.match(/\d+/g));
  const checked = [...portsFor('vxlan'), ...portsFor('wireguard', true)].map((port) => port.split('/')[0]);
  expect(new Set(checked)).toEqual(new Set(documented));
});

test('the port of VXLAN stays closed without VXLAN', () => {
  expect(portsFor('host-gw')).not.toContain('8472/udp');
});
