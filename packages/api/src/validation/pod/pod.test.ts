import { formatFieldError } from '@wherry/apimachinery';
import { describe, expect, test } from 'vitest';
import { pods } from '../../resources/index.ts';
import {
  container,
  createErrors,
  decodeWithDefaults,
  dns1123LabelMessage,
  metadata,
  podFixture,
  podWithContainer,
  updateErrors,
} from '../../testing/validation.ts';
import { validateBinding, validateStatusUpdate } from '../index.ts';

describe('pods', () => {
  test('a minimal pod is valid', () => {
    expect(createErrors(pods, podFixture({}))).toEqual([]);
  });

  test('a pod with many fields is valid', () => {
    const rich = {
      ...container,
      ports: [{ name: 'web', containerPort: 80 }],
      env: [{ name: 'A', valueFrom: { fieldRef: { fieldPath: "metadata.labels['a/b']" } } }],
      envFrom: [{ configMapRef: { name: 'c' } }],
      resources: { limits: { cpu: '1', memory: '1Gi', 'example.com/gpu': '1' } },
      volumeMounts: [
        { name: 'v', mountPath: '/v', subPath: 'a/b' },
        { name: 'i', mountPath: '/i', subPath: 'usr/bin' },
      ],
      livenessProbe: { httpGet: { port: 'web' } },
      lifecycle: { preStop: { sleep: { seconds: 5 } } },
      securityContext: { runAsUser: 0, seccompProfile: { type: 'RuntimeDefault' } },
    };
    const spec = {
      containers: [rich],
      initContainers: [
        { name: 'init', image: 'i' },
        { name: 'side', image: 'i', restartPolicy: 'Always', startupProbe: { tcpSocket: { port: 1 } } },
      ],
      volumes: [
        { name: 'v', emptyDir: { sizeLimit: '1Gi' } },
        { name: 'w', configMap: { name: 'c', items: [{ key: 'k', path: 'p' }] } },
        { name: 'i', image: { reference: 'tools:1' } },
      ],
      tolerations: [
        { operator: 'Exists' },
        { key: 'a', effect: 'NoExecute', tolerationSeconds: 5, operator: 'Exists' },
      ],
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: [{ matchExpressions: [{ key: 'a', operator: 'Gt', values: ['1'] }] }],
          },
        },
        podAntiAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'kubernetes.io/hostname' }],
        },
      },
      topologySpreadConstraints: [{ maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable: 'DoNotSchedule' }],
    };
    expect(createErrors(pods, { metadata, spec })).toEqual([]);
  });

  test.each(['foo-', 'bar..', 'a.-b', ''])('%j is an invalid sysctl name', (name) => {
    const [found] = createErrors(pods, podFixture({ securityContext: { sysctls: [{ name, value: '1' }] } }));
    expect(found).toContain('spec.securityContext.sysctls[0].name: ');
  });

  test('a container of a pod that never restarts cannot be restarted for a resize', () => {
    const resizePolicy = [{ resourceName: 'cpu', restartPolicy: 'RestartContainer' }];
    const spec = { containers: [{ ...container, resizePolicy }] };
    expect(createErrors(pods, podFixture(spec))).toEqual([]);
    expect(createErrors(pods, podFixture({ ...spec, restartPolicy: 'Never' }))).toEqual([
      `spec.containers[0].resizePolicy: Invalid value: "RestartContainer": must be 'NotRequired' when \`restartPolicy\` is 'Never'`,
    ]);
  });

  test.each([
    ['at least one container is required', { metadata }, 'spec.containers: Required value'],
    ['a container needs a name', podWithContainer({ name: '' }), 'spec.containers[0].name: Required value'],
    [
      'a container’s name is a label',
      podWithContainer({ name: 'A' }),
      `spec.containers[0].name: Invalid value: "A": ${dns1123LabelMessage}`,
    ],
    ['an image is required', podWithContainer({ image: undefined }), 'spec.containers[0].image: Required value'],
    [
      'an image has no space around it',
      podWithContainer({ image: ' i' }),
      'spec.containers[0].image: Invalid value: " i": must not have leading or trailing whitespace',
    ],
    [
      'names are unique',
      podFixture({ containers: [container, container] }),
      'spec.containers[1].name: Duplicate value: "a"',
    ],
    [
      'init containers share the names',
      podFixture({ initContainers: [container] }),
      'spec.initContainers[0].name: Duplicate value: "a"',
    ],
    [
      'a port is in range',
      podWithContainer({ ports: [{ containerPort: 70000 }] }),
      'spec.containers[0].ports[0].containerPort: Invalid value: 70000: must be between 1 and 65535, inclusive',
    ],
    [
      'a port has a number',
      podWithContainer({ ports: [{ containerPort: 0 }] }),
      'spec.containers[0].ports[0].containerPort: Required value',
    ],
    [
      'a protocol is known',
      podWithContainer({ ports: [{ containerPort: 1, protocol: 'ICMP' }] }),
      'spec.containers[0].ports[0].protocol: Unsupported value: "ICMP": supported values: "SCTP", "TCP", "UDP"',
    ],
    [
      'a port’s name has a letter',
      podWithContainer({ ports: [{ containerPort: 1, name: '80' }] }),
      'must contain at least one letter (a-z)',
    ],
    [
      'host ports are unique',
      podWithContainer({
        ports: [
          { containerPort: 1, hostPort: 5 },
          { containerPort: 2, hostPort: 5 },
        ],
      }),
      'spec.containers[0].ports[1].hostPort: Duplicate value: "TCP//5"',
    ],
    [
      'a variable has a name',
      podWithContainer({ env: [{ name: '' }] }),
      'spec.containers[0].env[0].name: Required value',
    ],
    [
      'a variable has one source',
      podWithContainer({ env: [{ name: 'A', value: 'x', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }] }),
      'spec.containers[0].env[0].valueFrom: Invalid value: "": may not be specified when `value` is not empty',
    ],
    [
      'a field path exists',
      podWithContainer({ env: [{ name: 'A', valueFrom: { fieldRef: { fieldPath: 'spec.foo' } } }] }),
      'spec.containers[0].env[0].valueFrom.fieldRef.fieldPath: Invalid value: "spec.foo": error converting fieldPath: field label not supported: spec.foo',
    ],
    [
      'a mount names a volume',
      podWithContainer({ volumeMounts: [{ name: 'v', mountPath: '/v' }] }),
      'spec.containers[0].volumeMounts[0].name: Not found: "v"',
    ],
    [
      'a mount names a valid volume',
      podFixture({
        containers: [{ ...container, volumeMounts: [{ name: 'v', mountPath: '/v' }] }],
        volumes: [{ name: 'v', hostPath: { path: '/a/../b' } }],
      }),
      'spec.containers[0].volumeMounts[0].name: Not found: "v"',
    ],
    [
      'a request is within its limit',
      podWithContainer({ resources: { limits: { cpu: '1' }, requests: { cpu: '2' } } }),
      'spec.containers[0].resources.requests: Invalid value: "2": must be less than or equal to cpu limit of 1',
    ],
    [
      'an amount is not negative',
      podWithContainer({ resources: { limits: { cpu: '-1' } } }),
      'spec.containers[0].resources.limits[cpu]: Invalid value: "-1": must be greater than or equal to 0',
    ],
    [
      'a resource is standard or qualified',
      podWithContainer({ resources: { limits: { gpu: '1' } } }),
      'spec.containers[0].resources.limits[gpu]: Invalid value: "gpu": must be a standard resource type or fully qualified',
    ],
    [
      'an extended resource is whole',
      podWithContainer({ resources: { limits: { 'a.b/c': '500m' } } }),
      'spec.containers[0].resources.limits[a.b/c]: Invalid value: "500m": must be an integer',
    ],
    [
      'a probe needs a way',
      podWithContainer({ livenessProbe: {} }),
      'spec.containers[0].livenessProbe: Required value: must specify a handler type',
    ],
    [
      'a probe has one way',
      podWithContainer({ readinessProbe: { exec: { command: ['x'] }, tcpSocket: { port: 1 } } }),
      'spec.containers[0].readinessProbe.tcpSocket: Forbidden: may not specify more than 1 handler type',
    ],
    [
      'liveness needs one success',
      podWithContainer({ livenessProbe: { tcpSocket: { port: 1 }, successThreshold: 2 } }),
      'spec.containers[0].livenessProbe.successThreshold: Invalid value: 2: must be 1',
    ],
    [
      'a probe’s port is in range',
      podWithContainer({ livenessProbe: { httpGet: { port: 0 } } }),
      'spec.containers[0].livenessProbe.httpGet.port: Invalid value: 0: must be between 1 and 65535, inclusive',
    ],
    [
      'a pull policy is known',
      podWithContainer({ imagePullPolicy: 'Sometimes' }),
      'spec.containers[0].imagePullPolicy: Unsupported value: "Sometimes": supported values: "Always", "IfNotPresent", "Never"',
    ],
    [
      'a user id is in range',
      podWithContainer({ securityContext: { runAsUser: -1 } }),
      'spec.containers[0].securityContext.runAsUser: Invalid value: -1: must be between 0 and 2147483647, inclusive',
    ],
    [
      'privileged cannot forbid escalation',
      podWithContainer({ securityContext: { privileged: true, allowPrivilegeEscalation: false } }),
      'cannot set `allowPrivilegeEscalation` to false and `privileged` to true',
    ],
    [
      'a restart policy is known',
      podFixture({ restartPolicy: 'Maybe' }),
      'spec.restartPolicy: Unsupported value: "Maybe": supported values: "Always", "OnFailure", "Never"',
    ],
    ['a DNS policy is known', podFixture({ dnsPolicy: 'x' }), 'spec.dnsPolicy: Unsupported value: "x"'],
    [
      'dnsPolicy None needs a nameserver',
      podFixture({ dnsPolicy: 'None' }),
      'spec.dnsConfig: Required value: must provide `dnsConfig` when `dnsPolicy` is None',
    ],
    [
      'nameservers are addresses',
      podFixture({ dnsConfig: { nameservers: ['x'] } }),
      'spec.dnsConfig.nameservers[0]: Invalid value: "x": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)',
    ],
    [
      'volumes have unique names',
      podFixture({
        volumes: [
          { name: 'v', emptyDir: {} },
          { name: 'v', emptyDir: {} },
        ],
      }),
      'spec.volumes[1].name: Duplicate value: "v"',
    ],
    [
      'a volume has one source',
      podFixture({ volumes: [{ name: 'v', emptyDir: {}, hostPath: { path: '/' } }] }),
      'spec.volumes[0].hostPath: Forbidden: may not specify more than 1 volume type',
    ],
    [
      'a host path does not climb',
      podFixture({ volumes: [{ name: 'v', hostPath: { path: '/a/../b' } }] }),
      'spec.volumes[0].hostPath.path: Invalid value: "/a/../b": must not contain \'..\'',
    ],
    [
      'git repositories are refused (CVE-2024-10220)',
      podFixture({ volumes: [{ name: 'v', gitRepo: { repository: 'x' } }] }),
      'spec.volumes[0].gitRepo: Forbidden',
    ],
    [
      'projected paths stay inside',
      podFixture({ volumes: [{ name: 'v', secret: { secretName: 's', items: [{ key: 'k', path: '../x' }] } }] }),
      'spec.volumes[0].secret.items[0].path: Invalid value: "../x": must not contain \'..\'',
    ],
    [
      'a token lives ten minutes at least',
      podFixture({
        serviceAccountName: 's',
        volumes: [
          { name: 'v', projected: { sources: [{ serviceAccountToken: { path: 't', expirationSeconds: 5 } }] } },
        ],
      }),
      'may not specify a duration less than 10 minutes',
    ],
    [
      'a toleration without a key is Exists',
      podFixture({ tolerations: [{ value: 'x' }] }),
      'spec.tolerations[0].operator: Invalid value: "": operator must be Exists when `key` is empty',
    ],
    [
      'tolerationSeconds needs NoExecute',
      podFixture({ tolerations: [{ key: 'a', tolerationSeconds: 1 }] }),
      'spec.tolerations[0].effect: Invalid value: "": effect must be \'NoExecute\' when `tolerationSeconds` is set',
    ],
    [
      'a weight is 1 to 100',
      podFixture({
        affinity: {
          nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 0, preference: {} }] },
        },
      }),
      'preferredDuringSchedulingIgnoredDuringExecution[0].weight: Invalid value: 0: must be in the range 1-100',
    ],
    [
      'ephemeral containers come later',
      podFixture({ ephemeralContainers: [{ name: 'e', image: 'i' }] }),
      'spec.ephemeralContainers: Forbidden: cannot be set on create',
    ],
    [
      'a host’s port is the container’s',
      podFixture({ hostNetwork: true, containers: [{ ...container, ports: [{ containerPort: 80, hostPort: 81 }] }] }),
      'spec.containers[0].ports[0].hostPort: Invalid value: 81: must match `containerPort` when `hostNetwork` is true',
    ],
    [
      'init containers have no probes',
      podFixture({ initContainers: [{ name: 'i', image: 'i', livenessProbe: { tcpSocket: { port: 1 } } }] }),
      'spec.initContainers[0].livenessProbe: Forbidden: may not be set for init containers without restartPolicy=Always',
    ],
    [
      'a node selector is labels',
      podFixture({ nodeSelector: { a: 'b c' } }),
      'spec.nodeSelector: Invalid value: "b c"',
    ],
    [
      'a deadline is positive',
      podFixture({ activeDeadlineSeconds: 0 }),
      'spec.activeDeadlineSeconds: Invalid value: 0: must be between 1 and 2147483647, inclusive',
    ],
  ])('%s', (_, json, message) => {
    const errors = createErrors(pods, json);
    expect(
      errors.some((error) => error.includes(message)),
      errors.join('\n'),
    ).toBe(true);
  });

  test('only the image of a container can change', () => {
    expect(updateErrors(pods, podFixture({}), podWithContainer({ image: 'i:2' }))).toEqual([]);
    const errors = updateErrors(pods, podFixture({}), podFixture({ hostNetwork: true }));
    expect(errors).toHaveLength(1);
    expect(errors[0]).toMatch(
      /^spec: Forbidden: pod updates may not change fields other than `spec.containers\[\*\].image`,/,
    );
    expect(errors[0]).toContain('+ hostNetwork: true');
  });

  test('containers cannot be added or removed', () => {
    const two = podFixture({ containers: [container, { ...container, name: 'b' }] });
    expect(updateErrors(pods, podFixture({}), two)).toEqual([
      'spec.containers: Forbidden: pod updates may not add or remove containers',
    ]);
  });

  test('tolerations can be added but not removed', () => {
    const tolerant = podFixture({ tolerations: [{ key: 'a', operator: 'Exists' }] });
    expect(updateErrors(pods, podFixture({}), tolerant)).toEqual([]);
    expect(updateErrors(pods, tolerant, podFixture({}))).toEqual([
      'spec.tolerations: Forbidden: existing toleration can not be modified except its tolerationSeconds',
    ]);
  });

  test('a status update cannot restart a terminated container', () => {
    const withState = (state: object): object => ({
      ...podFixture({ restartPolicy: 'Never' }),
      status: { containerStatuses: [{ name: 'a', image: '', imageID: '', ready: false, restartCount: 0, state }] },
    });
    const [from, to] = [
      decodeWithDefaults(pods, withState({ terminated: { exitCode: 0 } })),
      decodeWithDefaults(pods, withState({ running: {} })),
    ];
    expect(validateStatusUpdate(pods, to, from).map(formatFieldError)).toEqual([
      'status.containerStatuses[0].state: Forbidden: may not be transitioned to non-terminated state',
    ]);
  });

  test('a binding needs the name of a node', () => {
    expect(validateBinding({ metadata: { name: 'p' }, target: { kind: 'Pod' } }).map(formatFieldError)).toEqual([
      'target.kind: Unsupported value: "Pod": supported values: "Node", "<empty>"',
      'target.name: Required value',
    ]);
  });
});

test('preferred node affinity and topology spread can name labels that no node can have', () => {
  const term = { matchExpressions: [{ key: 'zone', operator: 'In', values: ['a b'] }] };
  const errorsOf = (spec: object) => createErrors(pods, { metadata, spec: { containers: [container], ...spec } });
  const preferred = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: term }] };
  const required = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] } };
  expect(errorsOf({ affinity: { nodeAffinity: preferred } })).toEqual([]);
  expect(errorsOf({ affinity: { nodeAffinity: required } })).toEqual([expect.stringContaining('a valid label')]);
  const constraint = { maxSkew: 1, topologyKey: 'a b', whenUnsatisfiable: 'ScheduleAnyway' };
  expect(errorsOf({ topologySpreadConstraints: [constraint] })).toEqual([]);
});
