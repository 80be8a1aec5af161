import type { CustomResourceDefinition, JSONSchemaProps, Resource } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { customResource } from '@wherry/client';

const sampleText =
  'This field selects how the workload is rolled out. It defaults to the value of the enclosing object, and must be set when the strategy is Custom.';
/** Every fourth definition has CEL rules. */
const withRules = 4;
const groupSize = 5;

/** A realistic CustomResourceDefinition: deeply nested, mostly descriptions, about 30 kB of JSON. */
export function benchDefinition(n: number, targetBytes = 30_000): CustomResourceDefinition {
  const group = `group-${Math.floor(n / groupSize)}.bench.example.com`;
  const plural = `widget${n}s`;
  const sections: Record<string, JSONSchemaProps> = {};
  const size = JSON.stringify(section(0, n)).length;
  for (let i = 0; i * size < targetBytes - 1_500; i++) sections[`section${i}`] = section(i, n);
  const spec: JSONSchemaProps = {
    type: 'object',
    description: sampleText,
    required: ['replicas'],
    properties: sections,
  };
  spec.properties!['replicas'] = { type: 'integer', format: 'int32', minimum: 0, description: sampleText };
  const schema: JSONSchemaProps = {
    type: 'object',
    description: sampleText,
    properties: {
      apiVersion: { type: 'string' },
      kind: { type: 'string' },
      metadata: { type: 'object' },
      spec,
      status: { type: 'object', properties: { replicas: { type: 'integer' }, phase: { type: 'string' } } },
    },
  };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}`, annotations: { 'controller-gen.kubebuilder.io/version': 'v0.16.5' } },
    spec: {
      group,
      scope: 'Namespaced',
      names: { plural, singular: `widget${n}`, kind: `Widget${n}`, listKind: `Widget${n}List`, shortNames: [`w${n}`] },
      versions: [
        {
          name: 'v1',
          served: true,
          storage: true,
          subresources: { status: {} },
          additionalPrinterColumns: [{ name: 'Replicas', type: 'integer', jsonPath: '.spec.replicas' }],
          schema: { openAPIV3Schema: schema },
        },
      ],
    },
  };
}

export interface Widget extends KubeObject {
  spec: Record<string, unknown>;
}

/** Returns the resource that a definition serves. */
export function widgetsOf({ spec: { group, names } }: CustomResourceDefinition): Resource<Widget> {
  return customResource({ group, version: 'v1', kind: names.kind, plural: names.plural });
}

/** Returns a custom resource of about 1 kB, with maps, keyed lists, patterns and defaults. */
export function benchWidget({ group, kind }: Resource<Widget>, namespace: string, name: string, replicas = 1): Widget {
  const labels = { 'app.kubernetes.io/name': name, 'app.kubernetes.io/part-of': 'shop' };
  const containers = ['web', 'proxy'].map((name) => ({ name, image: `example/${name}:1.2.3`, args: ['--port=8080'] }));
  const part = { min: 1, max: 5, host: 'shop', port: 'http', labels, template: { containers } };
  return {
    apiVersion: `${group}/v1`,
    kind,
    metadata: { name, namespace, labels },
    spec: { replicas, section0: part, section1: part, section2: part },
  };
}

function section(i: number, n: number): JSONSchemaProps {
  const text = (more: JSONSchemaProps = {}): JSONSchemaProps => ({ type: 'string', description: sampleText, ...more });
  const rules = [
    { rule: '!has(self.min) || !has(self.max) || self.min <= self.max', message: 'min must not be above max' },
    { rule: "self.mode != 'Custom' || has(self.template)", message: 'a custom mode needs a template' },
  ];
  return {
    type: 'object',
    description: sampleText,
    properties: {
      mode: text({ enum: ['Rolling', 'Recreate', 'Custom'], default: 'Rolling' }),
      min: { type: 'integer', format: 'int32', minimum: 0, description: sampleText },
      max: { type: 'integer', format: 'int32', maximum: 1_000, description: sampleText },
      host: text({ pattern: `^[a-z0-9]([-a-z0-9]{0,${40 + (i % 4)}}[a-z0-9])?$`, maxLength: 63 }),
      port: {
        'x-kubernetes-int-or-string': true,
        anyOf: [{ type: 'integer' }, { type: 'string' }],
        description: sampleText,
      },
      labels: { type: 'object', additionalProperties: { type: 'string' }, description: sampleText },
      template: {
        type: 'object',
        description: sampleText,
        properties: {
          containers: {
            type: 'array',
            description: sampleText,
            'x-kubernetes-list-type': 'map',
            'x-kubernetes-list-map-keys': ['name'],
            items: {
              type: 'object',
              required: ['name'],
              properties: {
                name: text(),
                image: text(),
                args: { type: 'array', items: { type: 'string' }, description: sampleText },
                pullPolicy: text({ enum: ['Always', 'Never', 'IfNotPresent'] }),
              },
            },
          },
        },
      },
    },
    ...(n % withRules === 0 ? { 'x-kubernetes-validations': rules } : {}),
  };
}
