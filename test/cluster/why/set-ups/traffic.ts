import { object, service } from '../objects.ts';
import { declares, networking, onNode, web, type SetUp } from './set-up.ts';

const ingress = (name: string, port: number, spec: object = {}) =>
  object(
    networking,
    'Ingress',
    'shop',
    { spec: { defaultBackend: { service: { name, port: { number: port } } }, ...spec } },
    { annotations: 'ingressClassName' in spec ? {} : { 'kubernetes.io/ingress.class': 'any' } },
  );
const external = object('v1', 'Service', 'web', { spec: { ports: [{ port: 80 }] } });
const autoscaler = (name: string) =>
  object('autoscaling/v2', 'HorizontalPodAutoscaler', 'web', {
    spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name }, maxReplicas: 3 },
  });

export const traffic: readonly SetUp[] = [
  {
    name: 'selector',
    objects: [web({}, { replicas: 0 }), service('web', 'wbe')],
    ask: ['service/web'],
    reason: 'SelectorMatchesNothing',
    cause: 'app=wbe. The nearest is Deployment web with app=web',
  },
  {
    name: 'scaled-to-zero',
    objects: [web({}, { replicas: 0 }), service('web', 'web')],
    ask: ['service/web'],
    reason: 'ScaledToZero',
    cause: 'scaled to 0',
  },
  ...onNode([
    {
      name: 'target-port',
      objects: [web(declares), service('web', 'web', 80)],
      ask: ['service/web'],
      reason: 'TargetPort',
      cause: 'port 80 of its pods, but they declare only 8080 (http)',
      isRepaired: true,
    },
    {
      name: 'target-port-name',
      objects: [web(declares), service('web', 'web', 'www'), ingress('web', 80)],
      ask: ['ingress/shop'],
      reason: 'TargetPort',
      cause: 'port www',
      isRepaired: true,
    },
    {
      name: 'autoscaler-without-request',
      objects: [web(), autoscaler('web')],
      ask: ['hpa/web'],
      reason: 'MissingRequest',
      cause: 'has no cpu request',
    },
  ]),
  {
    name: 'ingress-service',
    objects: [external, ingress('wbe', 80)],
    ask: ['ingress/shop'],
    reason: 'MissingService',
    cause: 'Did you mean web?',
    isRepaired: true,
  },
  {
    name: 'ingress-port',
    objects: [external, ingress('web', 8080)],
    ask: ['ingress/shop'],
    reason: 'ServicePort',
    cause: 'port 8080 of Service web, which has only 80',
    isRepaired: true,
  },
  {
    name: 'ingress-class',
    objects: [external, ingress('web', 80, { ingressClassName: 'nginx' })],
    ask: ['ingress/shop'],
    reason: 'NoIngressController',
    cause: 'IngressClass nginx does not exist',
  },
  {
    name: 'ingress-tls',
    objects: [external, ingress('web', 80, { tls: [{ secretName: 'shop-tls' }] })],
    ask: ['ingress/shop'],
    reason: 'MissingSecret',
    cause: 'shop-tls does not exist',
  },
  {
    name: 'autoscaler-target',
    objects: [web({}, { replicas: 0 }), autoscaler('webb')],
    ask: ['hpa/web'],
    reason: 'MissingScaleTarget',
    cause: 'Did you mean web?',
    isRepaired: true,
  },
];
