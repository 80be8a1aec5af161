import type { Steps } from '@wherry/apimachinery';
import { yamlToData, type YamlData } from '@wherry/client/yaml-data';
import { runInTurns } from '../cache/turns.ts';
import { parseYamlDocument, unreadableYaml } from './yaml-document.ts';

/** Parses the first YAML document of a text. Gives other tasks a turn in between. Throws 400 for invalid YAML. */
export function readYaml(text: string): Promise<YamlData> {
  return runInTurns(readInSteps(text));
}

function* readInSteps(text: string): Steps<YamlData> {
  const { root, lineAt } = yield* parseYamlDocument(text);
  yield;
  return yamlToData(root, { lineAt, invalid: unreadableYaml });
}
