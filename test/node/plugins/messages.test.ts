import { readFileSync } from 'node:fs';
import { field, method, string } from '@wherry/grpc';
import { differencesToProgram } from '@wherry/grpc/testing';
import { nodeService } from '@wherry/grpc/kubelet-plugins/csi';
import { devicePluginService, deviceRegistrationService } from '@wherry/grpc/kubelet-plugins/devices';
import { podResourcesService } from '@wherry/grpc/kubelet-plugins/pod-resources';
import { registrationService } from '@wherry/grpc/kubelet-plugins/registration';
import { describe, expect, test } from 'vitest';
import { controllerService, identityService } from '../../../examples/csi-loop/protocol.ts';
import { daemonCommand } from '../../harness/control-plane/control-plane.ts';

describe("the descriptors in upstream's kubelet", () => {
  const kubelet = (): Buffer => readFileSync(daemonCommand('kubelet', true)[0]!);

  test.each([
    registrationService,
    nodeService,
    identityService,
    controllerService,
    deviceRegistrationService,
    devicePluginService,
    podResourcesService,
  ])('have the calls and fields of $name', (service) => {
    expect(differencesToProgram(service, kubelet())).toEqual([]);
  });

  test('show a wrong number of a field', () => {
    const methods = { NodeGetInfo: method('NodeGetInfo', {}, { nodeId: field(2, string) }) };
    expect(differencesToProgram({ ...nodeService, methods }, kubelet())).toEqual([
      'NodeGetInfoResponse.nodeId: the number is 1, not 2',
    ]);
  });
});
