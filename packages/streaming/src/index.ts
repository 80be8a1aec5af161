export {
  channelNumbers,
  ChannelSocket,
  selectChannelProtocol,
  parseOfferedProtocols,
  portForwardProtocols,
  remoteCommandProtocols,
  type ChannelProtocol,
  webSocketOptions,
} from './channels.ts';
export { splitIntoMessages } from './message-size.ts';
export { lingerMs, SpdyConnection, SpdyStream } from './spdy/connection.ts';
export type { SpdyHeaders } from './spdy/header-block.ts';
export { SpdyError } from './spdy/frames.ts';
export {
  acceptedVersionsHeader,
  sendsStatusObject,
  selectProtocolVersion,
  parseOfferedVersions,
  portForwardProtocol,
  forwardedPortHeader,
  protocolVersionHeader,
  requestIdHeader,
  spdyRemoteCommandProtocols,
  streamTypeHeader,
} from './stream-protocol.ts';
export { TerminalSizeReader, type TerminalSize } from './terminal-size.ts';
export { portForwardTunnelProtocol, webSocketTransport } from './web-socket-transport.ts';
