import { Socket } from 'node:net';

/**
 * This file is a program that the kubelet runs in the network namespace of a pod, for port-forward. The program
 * connects to ports on the pod's localhost and passes the open sockets to the kubelet, which transfers the data itself.
 * It ends when the kubelet closes the IPC channel.
 */
interface Request {
  id: number;
  port: number;
}

const connectTimeoutMs = 10_000;

process.on('message', ({ id, port }: Request) => {
  connect('127.0.0.1', port)
    .catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ECONNREFUSED') return connect('::1', port).catch(() => Promise.reject(error));
      throw error;
    })
    .then(
      (socket) => process.send?.({ id }, socket),
      (error: Error) => process.send?.({ id, error: error.message }),
    );
});
process.once('disconnect', () => process.exit(0));

function connect(host: string, port: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = new Socket();
    // The socket is paused, because the kubelet must receive all data.
    socket.pause();
    socket.setTimeout(connectTimeoutMs, () => socket.destroy(new Error(`connect to ${host}:${port}: timed out`)));
    socket.once('error', reject);
    socket.connect(port, host, () => {
      socket.setTimeout(0);
      resolve(socket);
    });
  });
}
