import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import type { App, AppHandler, AppRequest } from '@wherry/apiserver/app';
import { HttpServer } from './http.ts';

/** Returns an app that runs the apiserver's hooks and routes without fastify. */
export function createApp(): App {
  const hooks: Parameters<App['addHook']>[1][] = [];
  const routes = new Map<string, AppHandler>();
  let notFound: AppHandler;
  let onError: Parameters<App['setErrorHandler']>[0];
  const handle = async (request: AppRequest, raw: Parameters<RequestListener>[1]): Promise<void> => {
    let isAnswered = false;
    const reply = {
      raw,
      hijack: () => {
        isAnswered = true;
      },
    };
    const path = request.raw.url!.split('?')[0]!;
    const prefix = routes.keys().find((url) => url.endsWith('*') && path.startsWith(url.slice(0, -1)));
    try {
      for (const hook of hooks) {
        const next = Promise.withResolvers<void>();
        // As in fastify, a hook either returns a promise or calls its third argument.
        const returned = hook(request, reply, next.resolve);
        await (returned ?? next.promise);
        if (isAnswered) return;
      }
      const handler = routes.get(prefix ?? path) ?? notFound;
      await handler(request, reply);
    } catch (error) {
      await onError(error, request, reply);
    }
  };
  const routing: RequestListener = (raw, response) => void handle({ raw } as AppRequest, response);
  return {
    server: new HttpServer(routing),
    routing,
    addHook: (_name, hook) => hooks.push(hook),
    all: (url, handler) => routes.set(url, handler),
    setNotFoundHandler: (handler) => {
      notFound = handler;
    },
    setErrorHandler: (handler) => {
      onError = handler;
    },
    ready: async () => undefined,
  };
}

export async function listen(app: App, address: { host: string; port: number }) {
  const server = app.server as HttpServer;
  await once(server.listen(address), 'listening');
  return { port: server.address().port, close: async () => server.close().closeAllConnections() };
}
