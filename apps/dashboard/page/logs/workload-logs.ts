import type { Job, Pod } from '@wherry/api';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useRef } from 'preact/hooks';
import type { KubeObject, ObjectRef } from '../client/resource.ts';
import { setQuery, useAddress } from '../state/address.ts';
import { useObject, useObjects } from '../state/live-list.ts';
import { EmptyState, ErrorNotice, Loading } from '../ui/notice.ts';
import { PodLogs } from './log-view.ts';
import { podSelectorOf, podsForLogs } from './workload-pods.ts';

const pods = { group: '', version: 'v1', plural: 'pods' };
const jobs = { group: 'batch', version: 'v1', plural: 'jobs' };

/** The logs of a workload, such as a Deployment. The user chooses one of its pods, which the address keeps. */
export function WorkloadLogs(ref: ObjectRef): VNode {
  const { namespace } = ref;
  const isCronJob = ref.plural === 'cronjobs';
  const workload = useObject(ref);
  const ownJobs = useObjects<KubeObject & Job>(isCronJob ? jobs : undefined, { namespace });
  const labelSelector = workload.object && podSelectorOf(workload.object, ownJobs.items);
  const found = useObjects<KubeObject & Pod>(labelSelector ? pods : undefined, { namespace, labelSelector });
  const { pod: wanted } = useAddress().query;
  // A new pod must not replace the log that the user is reading.
  const last = useRef<string | undefined>(undefined);
  const error = workload.error ?? ownJobs.error ?? found.error;
  const choices = podsForLogs(found.items);
  const named = (name: string | undefined) => choices.find(({ metadata }) => metadata.name === name);
  const pod = named(wanted) ?? named(last.current) ?? choices[0];
  if (pod === undefined) {
    if (error !== undefined) return html`<${ErrorNotice} error=${error} />`;
    const isLoading = !workload.isLoaded || (isCronJob && !ownJobs.isLoaded) || (labelSelector && !found.isLoaded);
    return isLoading ? html`<${Loading} />` : html`<${EmptyState} title="No pods">Only pods have logs.<//>`;
  }
  const { name, uid } = pod.metadata;
  last.current = name;
  const choose = ({ currentTarget }: { currentTarget: HTMLSelectElement }): void =>
    setQuery({ pod: currentTarget.value });
  return html`<div class="workload-logs">
    <label>Pod <select value=${name} onChange=${choose}>
      ${choices.map(({ metadata }) => html`<option key=${metadata.uid} value=${metadata.name}>${metadata.name}</option>`)}
    </select></label>
    <${PodLogs} key=${uid} pod=${pod} target=${{ ...pods, namespace, name }} />
  </div>`;
}
