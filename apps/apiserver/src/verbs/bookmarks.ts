const bookmarkMs = 60_000;

interface SharedTimer {
  senders: Set<() => void>;
  timer: NodeJS.Timeout;
}

const connections = new WeakMap<object, SharedTimer>();

/**
 * Calls `send` once a minute, until the returned function is called. The watches of a connection share a timer, so that
 * their bookmarks wake the apiserver and the client only once.
 */
export function scheduleBookmarks(connection: object, send: () => void): () => void {
  const shared = connections.get(connection) ?? startTimer();
  connections.set(connection, shared);
  shared.senders.add(send);
  return () => {
    if (!shared.senders.delete(send) || shared.senders.size > 0) return;
    clearInterval(shared.timer);
    connections.delete(connection);
  };
}

function startTimer(): SharedTimer {
  const senders = new Set<() => void>();
  const timer = setInterval(() => {
    for (const send of senders) send();
  }, bookmarkMs);
  timer.unref();
  return { senders, timer };
}
