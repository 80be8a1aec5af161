import { expect, test } from 'vitest';
import { annotationChange, createNetworkAnnotations, parseNetworkAnnotations } from './network-annotations.ts';
import { podNetworkNames } from '../pod-network-names.ts';

const flannel = {
  'flannel.alpha.coreos.com/backend-type': 'vxlan',
  'flannel.alpha.coreos.com/backend-data': '{"VNI":1,"VtepMAC":"3E:0D:11:22:33:44"}',
  'flannel.alpha.coreos.com/public-ip': '10.0.0.2',
  'flannel.alpha.coreos.com/kube-subnet-manager': 'true',
};

test('annotations that flannel wrote are read', () => {
  expect(parseNetworkAnnotations(flannel, 4)).toEqual({
    backend: 'vxlan',
    address: '10.0.0.2',
    vtepMac: '3e:0d:11:22:33:44',
    vni: 1,
  });
});

test('annotations are written in flannel’s format', () => {
  const announcement = createNetworkAnnotations('vxlan', '10.0.0.1', '0a:58:0a:f4:01:00', {});
  expect(announcement).toEqual({
    'flannel.alpha.coreos.com/backend-type': 'vxlan',
    'flannel.alpha.coreos.com/backend-data': '{"VNI":1,"VtepMAC":"0a:58:0a:f4:01:00"}',
    'flannel.alpha.coreos.com/public-ip': '10.0.0.1',
    'flannel.alpha.coreos.com/kube-subnet-manager': 'true',
    'wherry.io/pod-network': 'vxlan',
  });
  expect(parseNetworkAnnotations(announcement, 4)?.vtepMac).toBe('0a:58:0a:f4:01:00');
  const ipv6 = createNetworkAnnotations('vxlan', 'fd00::1', '0e:00:00:00:00:01', {});
  expect(Object.keys({ ...announcement, ...ipv6 }).toSorted()).toEqual(
    podNetworkNames.annotations.filter((key) => !key.includes('wireguard')).toSorted(),
  );
  expect(createNetworkAnnotations('host-gw', '10.0.0.1', '', {})['flannel.alpha.coreos.com/backend-data']).toBe('null');
});

test('the address in the annotation public-ip-overwrite replaces the node’s own', () => {
  const publicIpOf = (address: string): string | undefined =>
    createNetworkAnnotations('vxlan', '10.0.0.1', '', { 'flannel.alpha.coreos.com/public-ip-overwrite': address })[
      'flannel.alpha.coreos.com/public-ip'
    ];
  expect(publicIpOf('203.0.113.7')).toBe('203.0.113.7');
  expect(publicIpOf('not an address')).toBe('10.0.0.1');
});

test.each([
  ['invalid JSON', '{'],
  ['a number', '7'],
  ['null', 'null'],
  ['a MAC address with extra arguments', '{"VNI":1,"VtepMAC":"0a:58:0a:f4:01:00 dev eth0"}'],
  ['a MAC address with a line break', '{"VNI":1,"VtepMAC":"0a:58:0a:f4:01:00\\nroute flush all"}'],
  ['a MAC address of zeros', '{"VNI":1,"VtepMAC":"00:00:00:00:00:00"}'],
  ['a multicast MAC address', '{"VNI":1,"VtepMAC":"01:00:5e:00:00:01"}'],
])('no MAC address is taken from %s', (_, data) => {
  const announcement = parseNetworkAnnotations({ ...flannel, 'flannel.alpha.coreos.com/backend-data': data }, 4);
  expect(announcement?.vtepMac).toBeUndefined();
});

test('annotations of a node that no network program manages are ignored', () => {
  expect(parseNetworkAnnotations({}, 4)).toBeUndefined();
  expect(
    parseNetworkAnnotations({ ...flannel, 'flannel.alpha.coreos.com/kube-subnet-manager': 'false' }, 4),
  ).toBeUndefined();
});

test('only annotations that differ are written, and only those of Wherry are removed', () => {
  const wanted = createNetworkAnnotations('vxlan', '10.0.0.1', 'm', {});
  expect(annotationChange(wanted, wanted, podNetworkNames.annotations)).toBeUndefined();
  expect(annotationChange(wanted, { ...wanted, 'wherry.io/pod-network': 'x' }, podNetworkNames.annotations)).toEqual({
    'wherry.io/pod-network': 'vxlan',
  });
  expect(annotationChange(undefined, { ...wanted, mine: 'y' }, podNetworkNames.annotations)).toEqual(
    Object.fromEntries(Object.keys(wanted).map((key) => [key, null])),
  );
  expect(annotationChange(undefined, flannel, podNetworkNames.annotations)).toBeUndefined();
});

test('each family has its own annotations, and an address is read in the spelling of the kernel', () => {
  const both = {
    ...flannel,
    'flannel.alpha.coreos.com/backend-v6-data': '{"VNI":1,"VtepMAC":"3e:0d:00:00:00:06"}',
    'flannel.alpha.coreos.com/public-ipv6': '2001:DB8:0::2',
  };
  expect(parseNetworkAnnotations(both, 6)).toMatchObject({ address: '2001:db8::2', vtepMac: '3e:0d:00:00:00:06' });
  expect(parseNetworkAnnotations(flannel, 6)).toMatchObject({ address: undefined, vtepMac: undefined });
});
