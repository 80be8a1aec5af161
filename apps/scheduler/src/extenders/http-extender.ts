import type { Pod } from '@wherry/api';
import type { Logger } from '@wherry/daemon';
import { maxNodeScore, type PreemptionCandidate } from '@wherry/scheduling';
import type { ExtenderSettings } from '../configuration/configuration.ts';
import type { ExternalCheck } from '../framework/external-check.ts';
import {
  createBindingArgs,
  createExtenderArgs,
  createPreemptionArgs,
  readBindingResult,
  readFilterResult,
  readPreemptionResult,
  readPrioritizeResult,
} from './messages.ts';
import type { PostJson } from './post-json.ts';

/** Factor that converts the scores of extenders (0 to 10) to those of plugins (0 to 100). */
const scoreScale = maxNodeScore / 10;

/**
 * Creates the check for an HTTP extender, with upstream's behavior. If the extender is `ignorable`, its errors do not
 * prevent the scheduling of a pod.
 */
export function createHttpExtender(settings: ExtenderSettings, post: PostJson, log: Logger): ExternalCheck {
  const { urlPrefix: name, filterVerb, prioritizeVerb, preemptVerb, bindVerb, weight = 1 } = settings;
  const { nodeCacheCapable = false, ignorable = false, managedResources = [] } = settings;
  const resources = new Set(managedResources.map((resource) => resource.name));
  const ignore = (error: unknown, signal: AbortSignal): void => {
    if (signal.aborted || !ignorable) throw error;
    log.warn({ err: error, extender: name }, 'extender skipped after an error');
  };
  const extender: ExternalCheck = {
    name,
    isInterested: ({ pod }) => resources.size === 0 || usesResource(pod, resources),
  };
  if (filterVerb) {
    extender.filter = async (info, nodes, signal) => {
      try {
        const result = await post(filterVerb, createExtenderArgs(info, nodes, nodeCacheCapable), signal);
        return readFilterResult(result, nodes, name);
      } catch (error) {
        ignore(error, signal);
        return new Map();
      }
    };
  }
  if (prioritizeVerb) {
    extender.score = async (info, nodes, signal) => {
      try {
        const result = await post(prioritizeVerb, createExtenderArgs(info, nodes, nodeCacheCapable), signal);
        return new Map([...readPrioritizeResult(result)].map(([node, score]) => [node, score * weight * scoreScale]));
      } catch (error) {
        // Scores are only a preference, so upstream ignores these errors for all extenders.
        log.warn({ err: error, extender: name }, 'scores of the extender ignored after an error');
        return new Map();
      }
    };
  }
  if (preemptVerb) {
    extender.preempt = async (info, candidates, view, signal): Promise<readonly PreemptionCandidate[]> => {
      try {
        const result = await post(preemptVerb, createPreemptionArgs(info, candidates, nodeCacheCapable), signal);
        return readPreemptionResult(result, (node) => view.node(node)?.pods.values(), name);
      } catch (error) {
        ignore(error, signal);
        return candidates;
      }
    };
  }
  if (bindVerb) {
    extender.bind = async (info, nodeName, signal) => {
      try {
        readBindingResult(await post(bindVerb, createBindingArgs(info, nodeName), signal));
        return true;
      } catch (error) {
        ignore(error, signal);
        return false;
      }
    };
  }
  return extender;
}

function usesResource({ spec }: Pod, names: ReadonlySet<string>): boolean {
  return [...spec.containers, ...(spec.initContainers ?? [])].some(({ resources }) =>
    Object.keys({ ...resources?.requests, ...resources?.limits }).some((name) => names.has(name)),
  );
}
