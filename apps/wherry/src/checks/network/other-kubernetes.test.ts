import { expect, test } from 'vitest';
import { checkOtherKubernetes, parseServices } from './other-kubernetes.ts';

const disabled = { name: 'k3s', isActive: false, isEnabled: false };
const noRemains = (): string[] => [];
const bridge = (): string[] => ['cni0'];

test('only installed services are listed', () => {
  const shown = [
    'Id=k3s.service\nLoadState=masked\nActiveState=inactive\nUnitFileState=masked\n',
    'Id=k3s-agent.service\nLoadState=not-found\nActiveState=inactive\nUnitFileState=\n',
    'Id=kubelet.service\nLoadState=loaded\nActiveState=active\nUnitFileState=enabled\n',
  ];
  expect(parseServices(shown.join('\n'))).toEqual([disabled, { name: 'kubelet', isActive: true, isEnabled: true }]);
});

test.each(['isActive', 'isEnabled'])('a service with %s stops a new cluster, and is a warning later', (field) => {
  const services = [{ ...disabled, [field]: true }];
  const remedy = expect.stringContaining('"systemctl disable k3s" and reboot');
  expect(checkOtherKubernetes(services, false, bridge)).toMatchObject([{ ok: false, fatal: true, remedy }]);
  expect(checkOtherKubernetes(services, true, bridge)).toMatchObject([{ ok: false, fatal: false, remedy }]);
});

test('a disabled service is accepted once its network is gone', () => {
  const problem = expect.stringContaining('remain (cni0)');
  expect(checkOtherKubernetes([disabled], false, bridge)).toMatchObject([{ fatal: true, problem }]);
  expect(checkOtherKubernetes([disabled], false, noRemains)).toEqual([]);
});

test('the bridge of a network add-on or of a runtime is not reported', () => {
  expect(checkOtherKubernetes([disabled], true, bridge)).toEqual([]);
  expect(checkOtherKubernetes([], false, bridge)).toEqual([]);
});

test('a service that is only enabled gives a warning, because init has always worked beside it', () => {
  const findings = checkOtherKubernetes([{ ...disabled, isEnabled: true }], false, noRemains);
  expect(findings).toMatchObject([{ ok: false, fatal: false }]);
});
