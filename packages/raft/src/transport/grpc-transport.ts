import {
  type handleClientStreamingCall,
  type handleUnaryCall,
  Metadata,
  type sendUnaryData,
  Server,
  type ServerReadableStream,
  status,
} from '@grpc/grpc-js';
import type { Message, NodeId } from '../core/types.ts';
import type { RaftLogger, Transport, TransportReceiver } from '../runner/types.ts';
import { sendSnapshot } from './peer-calls.ts';
import { decodeMessages } from './message-codec.ts';
import { RateLimitedLogger } from './rate-limited-logger.ts';
import { type PeerObserver, RoundTrips } from './peer-observer.ts';
import { type PeerConfig, PeerStream } from './peer-stream.ts';
import { isServerCertificate, type PeerTls, serverCredentials } from './peer-connection.ts';
import { peerMetadataKeys, peerService, removedPeerStatus, grpcServerOptions } from './peer-service.ts';
import { readSnapshotFrames, type SnapshotMessage } from './snapshot-frames.ts';

/** The maximum number of peers outside of the configuration that this member connects to. */
const maxUnknownPeers = 16;

export interface GrpcTransportOptions {
  id: NodeId;
  /** The id of the cluster. Peers of other clusters are rejected. */
  clusterId: string;
  /** The address to listen on, as `host:port`. Port 0 selects a free port. */
  listen: string;
  /** Certificates for mutual TLS. Without them the connections are not encrypted. Only for tests. */
  tls?: PeerTls | undefined;
  log: RaftLogger;
  /** Returns the response to fetchMembers(). */
  members?: (() => Uint8Array | Promise<Uint8Array>) | undefined;
  random?: (() => number) | undefined;
  /** Receives figures about the traffic with other members, for metrics. */
  observer?: PeerObserver | undefined;
}

/** An error that rejects a call with this gRPC status code. */
class RejectedCall extends Error {
  readonly code: status;
  constructor(code: status, details: string) {
    super(details);
    this.code = code;
  }
}

function removedError(id: NodeId): RejectedCall {
  return new RejectedCall(removedPeerStatus, `member ${id} was removed from the cluster`);
}

/**
 * Connects the members of a cluster over gRPC. Each peer has one long-lived stream for messages, and each snapshot has
 * a call of its own.
 */
export class GrpcTransport implements Transport {
  readonly #options: GrpcTransportOptions;
  readonly #log: RateLimitedLogger;
  readonly #server = new Server(grpcServerOptions);
  readonly #peerConfig: PeerConfig;
  readonly #roundTrips: RoundTrips | undefined;
  readonly #peerStreams = new Map<NodeId, PeerStream>();
  /** The functions that end the incoming streams, by peer. */
  readonly #incomingStreams = new Map<NodeId, (reason: RejectedCall) => void>();
  /** Calls that are receiving a snapshot. */
  readonly #snapshots = new Set<ServerReadableStream<Buffer, Buffer>>();
  readonly #closing = new AbortController();
  #peers: ReadonlyMap<NodeId, readonly string[]> = new Map();
  #removed: ReadonlySet<NodeId> = new Set();
  /**
   * The URLs of peers that are not in the configuration of this member yet. This member must reply to them, because one
   * of them may be the new leader, which sends the current configuration.
   */
  readonly #unknownPeers = new Map<NodeId, readonly string[]>();
  #receiver: TransportReceiver | undefined;
  #port = 0;

  constructor(options: GrpcTransportOptions) {
    this.#options = options;
    this.#log = new RateLimitedLogger(options.log);
    const { id, clusterId, tls, random = Math.random, observer } = options;
    this.#roundTrips = observer && new RoundTrips(observer);
    this.#peerConfig = {
      id,
      clusterId,
      tls,
      random,
      log: this.#log,
      ownUrls: () => this.#peers.get(id) ?? [],
      onUnreachable: (peer) => {
        observer?.sendFailed(peer);
        this.#roundTrips?.lost(peer);
        this.#receiver?.onUnreachable(peer);
      },
      onSent: observer && ((peer, bytes) => observer.sent(peer, bytes)),
      onRemoved: () => this.#receiver?.onRemoved(),
    };
  }

  /** The port that the server listens on. Known after start(). */
  get port(): number {
    return this.#port;
  }

  async start(receiver: TransportReceiver): Promise<void> {
    this.#receiver = receiver;
    const { listen, tls } = this.#options;
    this.#server.addService(peerService, {
      messages: this.#onMessages,
      snapshot: this.#onSnapshot,
      members: this.#onMembers,
    });
    this.#port = await new Promise<number>((resolve, reject) => {
      this.#server.bindAsync(listen, serverCredentials(tls), (error, port) => {
        if (error === null) resolve(port);
        else reject(new Error(`cannot listen for members on ${listen}: ${error.message}`, { cause: error }));
      });
    });
    this.#connect();
  }

  setPeers(peers: ReadonlyMap<NodeId, readonly string[]>, removed: readonly NodeId[]): void {
    for (const id of this.#peers.keys()) if (!peers.has(id)) this.#disconnect(id);
    for (const id of removed) {
      this.#unknownPeers.delete(id);
      this.#disconnect(id);
      this.#incomingStreams.get(id)?.(removedError(id));
    }
    this.#removed = new Set(removed);
    for (const id of peers.keys()) this.#unknownPeers.delete(id);
    this.#peers = peers;
    this.#connect();
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) {
      this.#roundTrips?.sent(message);
      this.#peerStreams.get(message.to)?.send(message);
    }
  }

  async sendSnapshot(message: SnapshotMessage, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const url = this.#peerStreams.get(message.to)?.urlsByPreference[0];
    if (url === undefined) throw new Error(`the address of member ${message.to} is unknown`);
    await sendSnapshot(this.#peerConfig, url, message, chunks, this.#closing.signal);
  }

  async close(): Promise<void> {
    if (this.#closing.signal.aborted) return;
    this.#closing.abort();
    for (const call of this.#snapshots) call.destroy(new Error('this member is being closed'));
    for (const link of this.#peerStreams.values()) link.close();
    this.#peerStreams.clear();
    this.#server.forceShutdown();
  }

  #connect(): void {
    if (this.#receiver === undefined || this.#closing.signal.aborted) return;
    for (const [id, urls] of [...this.#unknownPeers, ...this.#peers]) {
      if (id === this.#options.id) continue;
      const link = this.#peerStreams.get(id);
      if (link === undefined) this.#peerStreams.set(id, new PeerStream(this.#peerConfig, id, urls));
      else link.setUrls(urls);
    }
  }

  #disconnect(id: NodeId): void {
    this.#peerStreams.get(id)?.close();
    this.#peerStreams.delete(id);
  }

  /**
   * Checks the certificate and the metadata of a call, and returns the id of the sender. Logs and throws RejectedCall
   * if they are invalid.
   */
  #authenticate(call: ServerReadableStream<Buffer, Buffer>): NodeId {
    const metadataValue = (key: string): string => String(call.metadata.get(key)[0] ?? '');
    const { id, clusterId, tls } = this.#options;
    const from = Number(metadataValue(peerMetadataKeys.from));
    const refuse = (code: status, details: string): never => {
      this.#log.warn({ from, address: call.getPeer(), reason: details }, 'rejected peer', `${from} ${details}`);
      throw new RejectedCall(code, details);
    };
    if (tls !== undefined && !isServerCertificate(call.getAuthContext()?.sslPeerCertificate)) {
      refuse(status.PERMISSION_DENIED, 'the certificate is not a server certificate, which members need');
    }
    // This check comes before that of the cluster, so that a restored cluster stops the members of its predecessor.
    if (this.#removed.has(from)) refuse(removedError(from).code, removedError(from).message);
    if (metadataValue(peerMetadataKeys.cluster) !== clusterId) {
      refuse(
        status.FAILED_PRECONDITION,
        `this is a member of cluster ${clusterId}, not of ${metadataValue(peerMetadataKeys.cluster)}`,
      );
    }
    if (Number(metadataValue(peerMetadataKeys.to)) !== id) {
      refuse(status.FAILED_PRECONDITION, `this is member ${id}, not ${metadataValue(peerMetadataKeys.to)}`);
    }
    if (!Number.isSafeInteger(from) || from <= 0 || from === id) {
      refuse(status.INVALID_ARGUMENT, `${metadataValue(peerMetadataKeys.from)} is not the id of another member`);
    }
    if (!this.#peers.has(from)) this.#addUnknownPeer(from, metadataValue(peerMetadataKeys.urls));
    return from;
  }

  /**
   * Connects to a member that is not in the configuration of this member yet. It may be the new leader, which sends the
   * new configuration only to members that reply to its messages.
   */
  #addUnknownPeer(id: NodeId, urlsText: string): void {
    const urls = parseUrls(urlsText);
    if (urls.length === 0) return;
    if (!this.#unknownPeers.has(id)) {
      this.#log.info({ id, urls }, 'connecting to peer that is not in the configuration yet');
      const [oldest] = this.#unknownPeers.keys();
      if (this.#unknownPeers.size >= maxUnknownPeers && oldest !== undefined) this.#removeUnknownPeer(oldest);
    }
    this.#unknownPeers.set(id, urls);
    this.#connect();
  }

  #removeUnknownPeer(id: NodeId): void {
    this.#unknownPeers.delete(id);
    this.#disconnect(id);
  }

  readonly #onMessages: handleClientStreamingCall<Buffer, Buffer> = (call, callback) => {
    let ended = false;
    const end = (error: unknown): void => {
      if (ended) return;
      ended = true;
      callback({
        code: error instanceof RejectedCall ? error.code : status.INVALID_ARGUMENT,
        details: messageOf(error),
      });
      call.destroy();
      if (this.#incomingStreams.get(from) === end) this.#incomingStreams.delete(from);
    };
    let from = 0;
    try {
      from = this.#authenticate(call);
    } catch (error) {
      end(error);
      return;
    }
    this.#incomingStreams.get(from)?.(new RejectedCall(status.ABORTED, 'a newer stream takes its place'));
    this.#incomingStreams.set(from, end);
    call.sendMetadata(new Metadata());
    call.on('data', (bytes: Buffer) => {
      if (ended) return;
      try {
        this.#receiver?.onMessages(this.#decode(bytes, from));
      } catch (error) {
        this.#options.observer?.receiveFailed(from);
        this.#log.warn({ from, reason: messageOf(error) }, 'received invalid message from peer', `${from} garbage`);
        end(error);
      }
    });
    call.on('error', end);
    call.on('end', () => end(new Error('ended')));
    call.on('cancelled', () => end(new Error('cancelled')));
  };

  #decode(bytes: Buffer, from: NodeId): Message[] {
    const messages = decodeMessages(bytes);
    for (const message of messages) {
      if (message.from !== from || message.to !== this.#options.id || message.type === 'snapshot') {
        throw new RejectedCall(
          status.INVALID_ARGUMENT,
          `a message of type ${message.type} from ${message.from} to ${message.to}`,
        );
      }
    }
    this.#options.observer?.received(from, bytes.length);
    this.#roundTrips?.received(messages);
    return messages;
  }

  readonly #onSnapshot: handleClientStreamingCall<Buffer, Buffer> = (call, callback) => {
    void respond(callback, status.ABORTED, async () => {
      this.#snapshots.add(call);
      try {
        await this.#receiveSnapshot(call);
        return Buffer.of();
      } catch (error) {
        call.destroy();
        throw error;
      } finally {
        this.#snapshots.delete(call);
      }
    });
  };

  async #receiveSnapshot(call: ServerReadableStream<Buffer, Buffer>): Promise<void> {
    // The iterator below reports all errors of the stream. This handler only prevents an unhandled error event.
    call.on('error', () => undefined);
    const from = this.#authenticate(call);
    const frames = call[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
    const { message, chunks } = await readSnapshotFrames(frames);
    if (message.from !== from || message.to !== this.#options.id) {
      throw new RejectedCall(status.INVALID_ARGUMENT, `a snapshot from ${message.from} to ${message.to}`);
    }
    await this.#receiver?.onSnapshot(message, chunks);
  }

  readonly #onMembers: handleUnaryCall<Buffer, Buffer> = (_, callback) => {
    void respond(callback, status.UNAVAILABLE, async () => {
      const { members } = this.#options;
      if (members === undefined) throw new RejectedCall(status.UNIMPLEMENTED, 'this member has no member list');
      return Buffer.from(await members());
    });
  };
}

async function respond(callback: sendUnaryData<Buffer>, code: status, make: () => Promise<Buffer>): Promise<void> {
  let reply: Buffer | undefined;
  let failure: { code: status; details: string } | undefined;
  try {
    reply = await make();
  } catch (error) {
    failure = { code: error instanceof RejectedCall ? error.code : code, details: messageOf(error) };
  }
  callback(failure ?? null, reply);
}

function parseUrls(json: string): string[] {
  try {
    const urls: unknown = JSON.parse(json);
    if (!Array.isArray(urls) || urls.length > 8) return [];
    return urls.filter((url): url is string => typeof url === 'string' && URL.canParse(url));
  } catch {
    // A peer without a valid URL is unreachable until the configuration contains its URL.
    return [];
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
