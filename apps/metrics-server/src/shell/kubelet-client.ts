import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import type { Node } from '@wherry/api';
import { Credentials, deadline, tlsIdentity, type ClientConfig } from '@wherry/client';
import { kubeletAddress, type KubeletAddressOptions, type KubeletAddress } from '../core/kubelet-address.ts';
import type { MetricsFlags } from '../flags.ts';

/** Maximum size of a kubelet's response. The response of a node with 1,000 containers has about 1 MB. */
const maxBytes = 16 * 2 ** 20;
/** With Node's default, the kernel would send a packet to each kubelet every second. */
const tcpKeepAliveMs = 30_000;

/** Reads the resource metrics of nodes from their kubelets. By default, it uses the credentials for the apiserver. */
export class KubeletClient {
  readonly #agent: Agent;
  readonly #credentials: Credentials;
  readonly #addressOptions: KubeletAddressOptions;
  readonly #timeoutMs: number;

  constructor(config: ClientConfig, flags: MetricsFlags) {
    const kubeletConfig = configForKubelets(config, flags);
    const { secureContext, rejectUnauthorized, checkServerIdentity } = tlsIdentity(kubeletConfig);
    this.#agent = new Agent({
      secureContext,
      rejectUnauthorized,
      checkServerIdentity,
      keepAlive: true,
      keepAliveMsecs: tcpKeepAliveMs,
    });
    this.#credentials = new Credentials(kubeletConfig);
    this.#addressOptions = {
      addressTypes: flags.kubeletPreferredAddressTypes,
      port: flags.kubeletPort,
      useNodeStatusPort: flags.kubeletUseNodeStatusPort,
    };
    this.#timeoutMs = flags.kubeletRequestTimeout;
  }

  /**
   * Reads the metrics of a node. @returns them in Prometheus' text format. @throws {Error} if the kubelet does not
   * respond completely and in time
   */
  async read(node: Node, stop: AbortSignal): Promise<string> {
    const address = kubeletAddress(node, this.#addressOptions);
    const headers = await this.#credentials.headers();
    const timeoutMs = this.#timeoutMs;
    const limit = deadline(stop, timeoutMs, () => new Error(`no response within ${timeoutMs} ms`));
    try {
      return await this.#request(address, headers, limit.signal);
    } catch (error) {
      throw limit.signal.aborted ? limit.signal.reason : error;
    } finally {
      limit.done();
    }
  }

  async #request(address: KubeletAddress, headers: Awaited<ReturnType<Credentials['headers']>>, signal: AbortSignal) {
    const sent = request({ ...address, agent: this.#agent, headers: { ...headers, accept: 'text/plain' }, signal });
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      sent.once('response', resolve).on('error', reject).end();
    });
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > maxBytes) throw new Error(`the response is longer than ${maxBytes} bytes`);
      chunks.push(chunk);
    }
    const text = Buffer.concat(chunks).toString();
    const { statusCode } = response;
    if (statusCode !== 200) throw new Error(`the kubelet returned status ${statusCode}: ${text.slice(0, 200).trim()}`);
    return text;
  }
}

/**
 * Returns the client configuration for kubelets. It is the configuration for the apiserver, in which the flags
 * --kubelet-* replace TLS settings.
 * @throws {Error} if a certificate or key file cannot be read
 */
function configForKubelets(config: ClientConfig, flags: MetricsFlags): ClientConfig {
  const { kubeletInsecureTls, kubeletCertificateAuthority, kubeletClientCertificate, kubeletClientKey } = flags;
  const read = (path: string): string => readFileSync(path, 'utf8');
  return {
    ...config,
    ...(kubeletInsecureTls ? { insecureSkipTlsVerify: true } : {}),
    ...(kubeletCertificateAuthority === undefined ? {} : { ca: read(kubeletCertificateAuthority) }),
    ...(kubeletClientCertificate === undefined || kubeletClientKey === undefined
      ? {}
      : { cert: read(kubeletClientCertificate), key: read(kubeletClientKey) }),
  };
}
