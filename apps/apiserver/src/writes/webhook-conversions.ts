import { apiVersionOf } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { WebhookConverter, Served } from '../registry/served.ts';

/** Converts an object to another version. Throws an error if the conversion webhook must be called first. */
export type ConvertSync = (to: Served, converter: WebhookConverter, object: KubeObject) => KubeObject;

class Missing extends Error {}

/**
 * Runs a function that needs the results of conversion webhooks synchronously. If a conversion is missing, the function is aborted,
 * and called again after the conversion. So it must not change anything before it has all conversions.
 */
export async function withWebhookConversions<T>(work: (convert: ConvertSync) => T | Promise<T>): Promise<T> {
  const known = new Map<string, KubeObject>();
  let next: (() => Promise<void>) | undefined;
  const convert: ConvertSync = (to, converter, object) => {
    const id = `${apiVersionOf(to.resource)} ${JSON.stringify(object)}`;
    const found = known.get(id);
    if (found) return found;
    next = async () => void known.set(id, await converter.convert(object));
    throw new Missing();
  };
  // Every iteration adds one conversion.
  for (;;) {
    try {
      return await work(convert);
    } catch (error) {
      if (!(error instanceof Missing)) throw error;
      await next?.();
    }
  }
}
