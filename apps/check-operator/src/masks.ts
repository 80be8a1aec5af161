import type { KubeObject } from '@wherry/apimachinery';

const uidPattern = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g;
const timePattern = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)?/g;
const suffixLength = 5;

/** Replaces the parts of texts that the cluster chooses anew in each run. */
export class Masks {
  /** The suffixes of generated names, the hashes of templates, the beginnings of uids, and addresses. */
  readonly #randomWords = new Set<string | undefined>();
  readonly #deletedUids = new Set<string | undefined>();

  learn(object: KubeObject): void {
    const { name, generateName, uid, labels } = object.metadata;
    const { spec, status } = object as { spec?: { clusterIP?: string }; status?: { podIP?: string } };
    // The pods of a StatefulSet have a generateName, but their names end with an ordinal.
    if (generateName && name.length >= Math.min(63, generateName.length + suffixLength)) {
      this.#randomWords.add(name.slice(-suffixLength));
    }
    const hashes = [labels?.['pod-template-hash'], labels?.['controller.kubernetes.io/hash']];
    for (const word of [...hashes, uid?.slice(0, 8), spec?.clusterIP, status?.podIP]) this.#randomWords.add(word);
  }

  learnDeletion({ metadata }: KubeObject): void {
    this.#deletedUids.add(metadata.uid);
  }

  /** Masks a name. The result stays the same when objects are deleted. */
  name(text: string): string {
    return text.replaceAll(uidPattern, '*').replaceAll(/\d+\.\d+\.\d+\.\d+|[a-z\d]{5,}/g, (word) => {
      if (this.#randomWords.has(word)) return '*';
      return this.#randomWords.has(word.slice(-suffixLength)) ? `${word.slice(0, -suffixLength)}*` : word;
    });
  }

  /** Masks a value. A reference to a deleted object stays different from one to its successor. */
  value(text: string): string {
    return this.name(
      text
        .replaceAll(uidPattern, (uid) => (this.#deletedUids.has(uid) ? '<uid of a deleted object>' : '<uid>'))
        .replaceAll(timePattern, '<time>')
        .replaceAll(/kube-api-access-\w{5}/g, 'kube-api-access-*'),
    );
  }
}
