import type { CustomResourceDefinition, ValidatingWebhookConfiguration, WebhookClientConfig } from '@wherry/api';
import type { ManifestObject } from './read-manifests.ts';

/** An HTTPS server that receives the requests of webhooks. */
export interface WebhookServer {
  /** The address of the server, such as `https://127.0.0.1:9443`. The path of each webhook is appended to it. */
  readonly url: string;
  /** The certificate of the server or of its CA, PEM. */
  readonly ca: string;
}

/** Returns a copy of the object whose admission or conversion webhooks call `server`. */
export function redirectWebhooks(object: ManifestObject, server: WebhookServer): ManifestObject {
  const copy = structuredClone(object);
  for (const webhook of webhooksOf(copy)) {
    const { service, url } = webhook.clientConfig ?? {};
    const path = url === undefined ? (service?.path ?? '') : new URL(url).pathname;
    webhook.clientConfig = {
      url: server.url.replace(/\/$/, '') + path,
      caBundle: Buffer.from(server.ca).toString('base64'),
    };
  }
  return copy;
}

/** Returns the admission or conversion webhooks of an object. */
export function webhooksOf(object: ManifestObject): { clientConfig?: WebhookClientConfig | undefined }[] {
  switch (`${object.apiVersion} ${object.kind}`) {
    case 'admissionregistration.k8s.io/v1 MutatingWebhookConfiguration':
    case 'admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration':
      return (object as ValidatingWebhookConfiguration).webhooks ?? [];
    case 'apiextensions.k8s.io/v1 CustomResourceDefinition': {
      const webhook = (object as Partial<CustomResourceDefinition>).spec?.conversion?.webhook;
      return webhook ? [webhook] : [];
    }
    default:
      return [];
  }
}
