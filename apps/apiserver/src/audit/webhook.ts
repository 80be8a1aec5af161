/** Sends audit events to the webhook as an EventList. `lines` contains one event in JSON on each line. */
export type SendAuditEvents = (lines: Buffer, timeoutMs: number) => Promise<void>;

/**
 * Creates the client for the audit webhook.
 * @param path the kubeconfig of --audit-webhook-config-file. The URL of its server is the URL of the webhook.
 * @throws {Error} with upstream's message for an invalid kubeconfig
 */
export async function openAuditWebhook(path: string): Promise<SendAuditEvents> {
  const { loadKubeconfig, RestClient } = await import('@wherry/client');
  const { connectVerified: connectTls } = await import('@wherry/pki/verify');
  let client: InstanceType<typeof RestClient>;
  try {
    client = new RestClient({ ...loadKubeconfig({ path }).config, connectTls, userAgent: 'kube-apiserver-audit' });
  } catch (error) {
    throw new Error(`initializing audit webhook: ${(error as Error).message}`, { cause: error });
  }
  // If the URL of the server has a path, nothing is appended to it.
  const root = new URL(client.servers[0]!).pathname === '/' ? '/' : '';
  return async (lines, timeoutMs) => {
    // JSON strings contain no line breaks, so each line break separates two events.
    const items = lines.toString('utf8', 0, lines.length - 1).replaceAll('\n', ',');
    const body = `{"kind":"EventList","apiVersion":"audit.k8s.io/v1","metadata":{},"items":[${items}]}`;
    const { status } = await client.raw({ method: 'POST', path: root, body, timeoutMs });
    if (status < 200 || status > 299) throw new Error(`the webhook returned status ${status}`);
  };
}
