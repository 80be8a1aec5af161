import { createHash, randomBytes } from 'node:crypto';
import type { FastifyReply } from 'fastify';
import type { Page } from '../page/page.ts';
import type { Access, NewSession } from './access.ts';

interface DocumentOptions {
  readonly page: Page;
  readonly access: Access;
  readonly namespace?: string | undefined;
  readonly clusterName?: string | undefined;
}

/**
 * Sends the HTML document that loads the page. It is the same for all paths, because the page itself selects the view
 * for the path.
 * @param started the session that this request has started. Only then does the document contain its key.
 */
export function sendDocument(
  { page, access, namespace = 'default', clusterName = '' }: DocumentOptions,
  reply: FastifyReply,
  started?: NewSession,
): FastifyReply {
  const { main, style, icon, importMap } = page;
  if (started !== undefined) reply.header('set-cookie', started.cookie);
  const key = started === undefined ? '' : ` data-session-key="${started.key}"`;
  const imports = JSON.stringify({ imports: importMap });
  // Libraries that create style sheets at run time, such as the editor, read this nonce from the link element.
  const nonce = randomBytes(16).toString('base64');
  const hash = createHash('sha256').update(imports).digest('base64');
  const head = `<link rel="icon" href="${icon}">
<link rel="stylesheet" href="${style}" nonce="${nonce}">
<script type="importmap">${imports}</script>
<script type="module" src="${main}"></script>`;
  const body = '<div id="page"></div><noscript>This page needs JavaScript.</noscript>';
  const cluster = `data-cluster="${encodeURIComponent(clusterName)}"`;
  const attributes = `${cluster} data-access="${access.kind}" data-namespace="${encodeURIComponent(namespace)}"${key}`;
  return send(reply, { head, body, attributes }, [
    `script-src 'self' 'sha256-${hash}'`,
    `style-src 'self' 'nonce-${nonce}'`,
  ]);
}

/** Sends an error page to users without a valid cookie. It explains how to open the dashboard. */
export function sendLocked({ style, icon }: Page, reply: FastifyReply): FastifyReply {
  const body = `<main class="gate"><h1>This page is locked</h1>
<p>Open the last address that <code>wherry dashboard</code> has printed. Each address works only once. If the command has ended, run
it again.</p>
<p>If you have not opened this address before, somebody else has: stop the command.</p></main>`;
  return send(reply.code(401), { head: links(style, icon), body }, ["style-src 'self'"]);
}

/** Sends the form in which a user enters a token. It needs no script. */
export function sendLogin({ style, icon }: Page, reply: FastifyReply, problem?: string): FastifyReply {
  const notice = problem === undefined ? '' : `<p class="notice notice-error" role="alert">${problem}</p>`;
  const body = `<main class="gate"><h1>Log in</h1>
<p>Enter a bearer token, for example one of a service account:</p>
<pre>kubectl create token NAME --namespace NAMESPACE</pre>
${notice}<form method="post" action="/login">
<label>Token <input name="token" type="password" autocomplete="off" required autofocus></label>
<button class="button button-primary">Log in</button>
</form></main>`;
  return send(reply.code(401), { head: links(style, icon), body }, ["style-src 'self'"]);
}

function links(style: string, icon: string): string {
  return `<link rel="icon" href="${icon}">\n<link rel="stylesheet" href="${style}">`;
}

interface Content {
  readonly head: string;
  readonly body: string;
  /** Attributes of the html element. */
  readonly attributes?: string;
}

function send(reply: FastifyReply, { head, body, attributes = '' }: Content, policy: readonly string[]): FastifyReply {
  const html = `<!doctype html>
<html lang="en" ${attributes}>
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Wherry</title>
${head}
</head>
<body>${body}</body>
</html>
`;
  const common = ["default-src 'none'", "img-src 'self' data:", "font-src 'self'", "connect-src 'self'"];
  const limits = ["base-uri 'none'", "form-action 'self'", "frame-ancestors 'none'"];
  return reply
    .type('text/html; charset=utf-8')
    .header('cache-control', 'no-store')
    .header('content-security-policy', [...common, ...policy, ...limits].join('; '))
    .send(html);
}
