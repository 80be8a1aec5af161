import type { VNode } from 'preact';
import { html } from 'htm/preact';
import type { KubeObject } from '../client/resource.ts';
import { AllocatedResources } from './allocated-resources.ts';
import { Conditions } from './conditions.ts';
import { Containers } from './containers.ts';
import { Data } from './data.ts';
import { describeObject } from './describe.ts';
import { Endpoints } from './endpoints.ts';
import { Events } from './events.ts';
import { Labels } from './labels.ts';
import { RelatedObjects } from './related-objects.ts';
import { SectionTable } from './section-table.ts';
import { VolumeUsage } from './volume-usage.ts';

/** Length of a value above which it gets a whole row. */
const longFact = 40;

/** The fields, conditions, events and related objects of an object of any kind. */
export function Summary({ object }: { readonly object: KubeObject }): VNode {
  const { facts, sections } = describeObject(object);
  return html`<div class="summary">
    <div class="summary-main">
      <${Containers} object=${object} />
      ${
        facts.length > 0 &&
        html`<dl class="facts">${facts.map(([label, value]) => html`<div key=${label} class=${value.length > longFact ? 'long' : ''}><dt>${label}</dt><dd>${value}</dd></div>`)}</dl>`
      }
      ${object.kind === 'Service' && html`<${Endpoints} service=${object} />`}
      <${Data} object=${object} />
      ${sections.map((section) => html`<${SectionTable} key=${section.title} ...${section} />`)}
      ${object.kind === 'Node' && object.apiVersion === 'v1' && html`<${AllocatedResources} node=${object} />`}
      <${VolumeUsage} object=${object} />
      <${Conditions} object=${object} />
      <${Events} object=${object} />
    </div>
    <aside><${RelatedObjects} object=${object} /><${Labels} object=${object} /></aside>
  </div>`;
}
