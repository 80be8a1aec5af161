/**
 * Adds the remedy to an error of nft or iptables about a transaction that is too large. These programs send each
 * transaction in one netlink message, and in a user namespace they may not enlarge the buffer of their socket.
 */
export function explainNetlinkError(message: string): string {
  return message.includes('Message too long')
    ? `${message} (in an unprivileged container, raise the sysctl net.core.wmem_default on the outer host)`
    : message;
}
