import { readFile } from 'node:fs/promises';
import { isBuiltin } from 'node:module';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { OnLoadResult, Plugin } from 'esbuild';

/**
 * The names of a module by their source, which is a library or a file in node/. The names under `absent` throw when
 * they are called. The import of any other name fails the build.
 */
type Replacement = Readonly<Record<string, string>>;

const http = { './http.ts': 'Agent createServer request STATUS_CODES' };

/** Node's modules, libraries, and files of Wherry that the worker cannot use as they are. */
const replacements: Readonly<Record<string, Replacement>> = {
  'node:async_hooks': { absent: 'AsyncLocalStorage' },
  'node:buffer': { './buffer.ts': 'Buffer isAscii isUtf8' },
  'node:child_process': { './child-process.ts': 'execFile spawn' },
  'node:crypto': {
    './crypto.ts': 'createHash createHmac hash randomBytes randomFillSync randomInt randomUUID timingSafeEqual',
    absent: 'createPrivateKey createPublicKey generateKeyPairSync X509Certificate',
  },
  'node:dns/promises': { absent: 'lookup' },
  'node:events': { 'events/': 'EventEmitter once' },
  'node:fs': {
    './fs.ts':
      'constants existsSync globSync lstatSync mkdirSync readdirSync readFileSync renameSync rmSync statSync writeFileSync',
    absent:
      'accessSync closeSync createReadStream fchmodSync fchownSync fstatSync fsyncSync openSync readlinkSync statfsSync writeSync',
  },
  'node:fs/promises': {
    './fs.ts': 'constants lstat mkdir mkdtemp open readdir readFile realpath rename rm stat writeFile',
    absent: 'access appendFile chmod chown readlink rmdir symlink',
  },
  'node:http': http,
  'node:http2': { './small-modules.ts': 'constants', absent: 'Http2ServerRequest' },
  'node:https': http,
  'node:inspector': { absent: 'url' },
  'node:module': { absent: 'createRequire flushCompileCache' },
  'node:net': { './net.ts': 'createServer isIP isIPv4', absent: 'connect' },
  'node:os': { './small-modules.ts': 'homedir hostname networkInterfaces tmpdir' },
  'node:path': { 'path-browserify': 'basename delimiter dirname extname isAbsolute join posix relative resolve sep' },
  'node:path/posix': { 'path-browserify': 'join normalize' },
  'node:perf_hooks': { absent: 'monitorEventLoopDelay' },
  'node:querystring': {},
  'node:process': { './process.ts': 'env nextTick versions' },
  'node:stream': { 'readable-stream': 'addAbortSignal Duplex PassThrough pipeline Readable Transform Writable' },
  'node:stream/consumers': { './small-modules.ts': 'buffer text' },
  'node:stream/promises': { 'readable-stream/lib/stream/promises.js': 'finished pipeline' },
  'node:string_decoder': { 'string_decoder/': 'StringDecoder' },
  'node:timers/promises': { './timers.ts': 'setImmediate setTimeout' },
  'node:tls': { './small-modules.ts': 'createSecureContext', absent: 'connect' },
  'node:url': { './small-modules.ts': 'URL', absent: 'fileURLToPath' },
  'node:util': {
    './small-modules.ts': 'inspect isDeepStrictEqual promisify types',
    absent: 'stripVTControlCharacters',
  },
  'node:v8': { './small-modules.ts': 'getHeapStatistics', absent: 'getHeapSpaceStatistics setFlagsFromString' },
  'node:worker_threads': { absent: 'Worker' },
  'node:zlib': {
    './zlib.ts': 'constants crc32 deflateRaw deflateRawSync inflateRawSync',
    absent: 'createDeflate createGunzip createGzip createInflate',
  },

  level: { absent: 'Level' },
  pino: { './small-modules.ts': 'destination pino stdSerializers stdTimeFunctions' },
  'process/': { './process.ts': 'nextTick' },
  'prom-client': { './prom-client.js': 'Counter Gauge Histogram Registry', absent: 'collectDefaultMetrics' },
  ws: { '../../../../node_modules/ws/wrapper.mjs': 'WebSocket WebSocketServer' },
  '@wherry/pki': { absent: 'createCa ensureClusterPki issue' },
  '@wherry/pki/certificate-request': { absent: 'certificateRequestError readCertificateRequest readRequestSubject' },
  '@wherry/pki/pod-key': { absent: 'createPodKey' },
  '@wherry/pki/read-certificate': { absent: 'readCertificate' },
  '@wherry/pki/stub-request': { absent: 'readStubRequest' },
  '@wherry/pki/verify': { absent: 'connectVerified' },
  '@wherry/raft/transport': { absent: 'fetchMembers GrpcTransport' },
  '@wherry/tracing': { absent: 'startTracing' },

  'apps/apiserver/src/pipeline/listen.ts': { './app.ts': 'createApp listen' },
  'apps/standalone/src/deploy-file.ts': { './small-modules.ts': 'deployFile' },
  'packages/basics/src/download.ts': { './small-modules.ts': 'download' },
  'packages/client/src/transport/connect.ts': { './http.ts': 'connect' },
  'packages/client/src/transport/proxy.ts': { absent: 'createProxyAgent' },

  // Only flags that the tab never sets load these files. The download is smaller without them.
  'apps/apiserver/src/access/external/authentication-file.ts': { absent: 'openAuthenticationFile' },
  'apps/apiserver/src/access/external/authorization-file.ts': { absent: 'openAuthorizationFile' },
  'apps/apiserver/src/access/external/token-webhook.ts': { absent: 'TokenWebhook' },
  'apps/apiserver/src/access/external/webhook-authorizer.ts': { absent: 'WebhookAuthorizer webhookMetrics' },
};

export const checkoutRoot: string = fileURLToPath(new URL('../../../../', import.meta.url));
const resolveDir = fileURLToPath(new URL('../node/', import.meta.url));
/** Calls that load a module in a way that esbuild does not recognize. */
const hiddenRequire = /(?:createRequire\(import\.meta\.url\)|process\.getBuiltinModule)(?=\(')/g;

export const replacementPlugin: Plugin = {
  name: 'replacements',
  setup({ onResolve, onLoad, resolve }) {
    onResolve({ filter: /^[^.]/ }, ({ path, kind }) => {
      // Libraries use this module itself as a class.
      if (path === 'events' && kind === 'require-call') return resolve('events/', { kind, resolveDir });
      const name = isBuiltin(path) ? `node:${path.replace('node:', '')}` : path;
      if (Object.hasOwn(replacements, name)) return { path: name, namespace: 'replacements.ts' };
      const text = `${name} has no replacement for browsers. Add one to apps/playground/src/build/replacements.ts`;
      return isBuiltin(path) ? { errors: [{ text }] } : undefined;
    });
    onLoad({ filter: /./, namespace: 'replacements.ts' }, ({ path }) => moduleOf(path));
    onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      const name = relative(checkoutRoot, path).replaceAll('\\', '/');
      if (Object.hasOwn(replacements, name)) return moduleOf(name);
      return { contents: (await readFile(path, 'utf8')).replace(hiddenRequire, 'require'), loader: 'ts' };
    });
  },
};

/** Returns the source of a module that exports the names of one replacement. */
function moduleOf(module: string): OnLoadResult {
  const sources = Object.entries(replacements[module]!).map(([from, names]) => ({ from, names: names.split(' ') }));
  const subject = /pki|crypto|tls/.test(module) ? 'keys and certificates are' : 'this function is';
  const message = `${subject} not available in a browser. Use "wherry play" on your computer for this step`;
  // Users see only the message. The cause is for a developer with a debugger.
  const absent = (name: string): string =>
    `function ${name}() { throw new Error('${message}', { cause: '${name} of ${module}' }); }`;
  const lines = sources.flatMap(({ from, names }) =>
    from === 'absent' ? names.map(absent) : `import { ${names.join()} } from '${from}';`,
  );
  const all = sources.flatMap(({ names }) => names).join();
  return { contents: [...lines, `export { ${all} };`, `export default { ${all} };`].join('\n'), resolveDir };
}
