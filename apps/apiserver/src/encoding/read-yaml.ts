import type { Steps } from '@wherry/apimachinery';
import { yamlToData, type YamlData } from '@wherry/client/yaml-data';
import { runWithPauses } from '../event-loop/time-slices.ts';
import { parseYamlDocument, unreadableYaml } from './yaml-document.ts';

/** Parses the first YAML document of a text. Gives other tasks a turn in between. Throws 400 for invalid YAML. */
export function readYaml(text: string): Promise<YamlData> {
  return runWithPauses(readInSteps(text));
}

function* readInSteps(text: string): Steps<YamlData> {
  const { root, lineAt } = yield* parseYamlDocument(text);
  yield;
  return yamlToData(root, { lineAt, invalid: unreadableYaml });
}
