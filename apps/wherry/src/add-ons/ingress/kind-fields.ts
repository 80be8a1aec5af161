/**
 * The names and types of the fields of Traefik 3.7's kinds. A schema that accepts everything would be shorter, but one
 * value of the wrong type keeps Traefik from decoding the list of that kind, for all namespaces.
 */
import type { JSONSchemaProps as Schema } from '@wherry/api';

type Fields = Record<string, Schema>;

const object = (...groups: Fields[]): Schema => ({
  type: 'object',
  properties: Object.fromEntries(groups.flatMap((group) => Object.entries(group))),
});
const listOf = (items: Schema): Schema => ({ type: 'array', items });
const mapOf = (additionalProperties: Schema): Schema => ({ type: 'object', additionalProperties });
const requiring = (name: string, schema: Schema): Schema => ({ ...schema, required: [name] });

/** Returns a function that gives one type to several fields. Their names are separated by spaces. */
function fieldsOf(type: Schema): (names: string) => Fields {
  return (names) => Object.fromEntries(names.split(' ').map((name) => [name, type]));
}

const integer = { type: 'integer', minimum: Number.MIN_SAFE_INTEGER, maximum: Number.MAX_SAFE_INTEGER };
const integers = fieldsOf(integer);
const strings = fieldsOf({ type: 'string' });
const booleans = fieldsOf({ type: 'boolean' });
const stringLists = fieldsOf(listOf({ type: 'string' }));
const stringMaps = fieldsOf(mapOf({ type: 'string' }));
const intOrStrings = fieldsOf({ 'x-kubernetes-int-or-string': true, minimum: -(2 ** 31), maximum: 2 ** 31 - 1 });

const named = (...groups: Fields[]): Schema => requiring('name', object(strings('name namespace'), ...groups));
const middlewares = listOf(named());
const domain = object(strings('main'), stringLists('sans'));
const proxyProtocol = object(integers('version'));
const sticky = object({
  cookie: object(strings('name domain path sameSite'), booleans('httpOnly secure'), integers('maxAge')),
});

const backend = { ...intOrStrings('port'), ...integers('weight'), ...booleans('nativeLB nodePortLB') };
const httpBackend = {
  ...backend,
  ...strings('kind scheme serversTransport strategy'),
  ...booleans('passHostHeader'),
  middlewares,
  sticky,
  responseForwarding: object(strings('flushInterval')),
  passiveHealthCheck: object(intOrStrings('failureWindow'), integers('maxFailedAttempts')),
  healthCheck: object(
    strings('hostname method mode path scheme'),
    integers('port status'),
    intOrStrings('interval timeout unhealthyInterval'),
    booleans('followRedirects'),
    stringMaps('headers'),
  ),
};
const httpService = named(httpBackend);
const tcpService = named(backend, strings('serversTransport'), integers('terminationDelay'), booleans('tls'), {
  proxyProtocol,
});

const rule = { ...strings('match syntax'), ...integers('priority'), middlewares };
const httpRule = object(rule, strings('kind'), {
  services: listOf(httpService),
  observability: object(booleans('accessLogs metrics tracing'), strings('traceVerbosity')),
});
const tcpRule = object(rule, { services: listOf(tcpService) });
const routeTls = { ...strings('secretName certResolver'), domains: listOf(domain), options: named(), store: named() };
const route = (fields: Fields): Schema =>
  requiring('routes', object(stringLists('entryPoints'), strings('ingressClassName'), fields));

const passwords = object(strings('secret realm headerField'), booleans('removeHeader'));
const clientTls = { ...strings('caSecret certSecret'), ...booleans('insecureSkipVerify') };
const sourceRange = stringLists('sourceRange');
const ipStrategy = object(integers('depth ipv6Subnet'), stringLists('excludedIPs'));
const sourceCriterion = object(strings('requestHeaderName'), booleans('requestHost'), { ipStrategy });
const nameParts = booleans('commonName country domainComponent locality organization province serialNumber');

const middleware = object({
  addPrefix: object(strings('prefix')),
  basicAuth: passwords,
  buffering: object(
    integers('maxRequestBodyBytes maxResponseBodyBytes memRequestBodyBytes memResponseBodyBytes'),
    strings('retryExpression'),
  ),
  chain: object({ middlewares }),
  circuitBreaker: object(
    strings('expression'),
    integers('responseCode'),
    intOrStrings('checkPeriod fallbackDuration recoveryDuration'),
  ),
  compress: object(
    strings('defaultEncoding'),
    integers('minResponseBodyBytes'),
    stringLists('encodings excludedContentTypes includedContentTypes'),
  ),
  contentType: object(booleans('autoDetect')),
  digestAuth: passwords,
  encodedCharacters: object(
    booleans('allowEncodedBackSlash allowEncodedHash allowEncodedNullCharacter allowEncodedPercent'),
    booleans('allowEncodedQuestionMark allowEncodedSemicolon allowEncodedSlash'),
  ),
  errors: object(strings('query'), stringLists('status errorRequestHeaders'), {
    service: httpService,
    statusRewrites: mapOf(integer),
  }),
  forwardAuth: object(
    strings('address authResponseHeadersRegex authSigninURL headerField'),
    stringLists('addAuthCookiesToResponse authRequestHeaders authResponseHeaders'),
    booleans('forwardBody preserveLocationHeader preserveRequestMethod trustForwardHeader'),
    integers('maxBodySize maxResponseBodySize'),
    { tls: object(clientTls, booleans('caOptional')) },
  ),
  grpcWeb: object(stringLists('allowOrigins')),
  headers: object(
    stringMaps('customRequestHeaders customResponseHeaders sslProxyHeaders'),
    stringLists('accessControlAllowHeaders accessControlAllowMethods accessControlAllowOriginList'),
    stringLists('accessControlAllowOriginListRegex accessControlExposeHeaders allowedHosts hostsProxyHeaders'),
    strings('contentSecurityPolicy contentSecurityPolicyReportOnly customBrowserXSSValue customFrameOptionsValue'),
    strings('featurePolicy permissionsPolicy publicKey referrerPolicy sslHost'),
    booleans('accessControlAllowCredentials addVaryHeader browserXssFilter contentTypeNosniff forceSTSHeader'),
    booleans('frameDeny isDevelopment sslForceHost sslRedirect sslTemporaryRedirect stsIncludeSubdomains stsPreload'),
    integers('accessControlMaxAge stsSeconds'),
  ),
  inFlightReq: object(integers('amount'), { sourceCriterion }),
  ipAllowList: object(sourceRange, integers('rejectStatusCode'), { ipStrategy }),
  ipWhiteList: object(sourceRange, { ipStrategy }),
  passTLSClientCert: object(booleans('pem'), {
    info: object(booleans('notAfter notBefore sans serialNumber'), {
      issuer: object(nameParts),
      subject: object(nameParts, booleans('organizationalUnit')),
    }),
  }),
  plugin: mapOf({ 'x-kubernetes-preserve-unknown-fields': true }),
  rateLimit: object(integers('average burst'), intOrStrings('period'), {
    sourceCriterion,
    redis: object(
      stringLists('endpoints'),
      strings('secret'),
      integers('db maxActiveConns minIdleConns poolSize'),
      intOrStrings('dialTimeout readTimeout writeTimeout'),
      { tls: object(clientTls) },
    ),
  }),
  redirectRegex: object(strings('regex replacement'), booleans('permanent')),
  redirectScheme: object(strings('scheme port'), booleans('permanent')),
  replacePath: object(strings('path')),
  replacePathRegex: object(strings('regex replacement')),
  retry: object(
    integers('attempts maxRequestBodyBytes'),
    intOrStrings('initialInterval timeout'),
    booleans('disableRetryOnNetworkError retryNonIdempotentMethod'),
    stringLists('status'),
  ),
  stripPrefix: object(stringLists('prefixes'), booleans('forceSlash')),
  stripPrefixRegex: object(stringLists('regex')),
});

const certificate = requiring('secretName', object(strings('secretName')));
const tlsVersions = { ...strings('minVersion maxVersion'), ...stringLists('cipherSuites') };
const transportTls = {
  ...strings('serverName peerCertURI'),
  ...booleans('insecureSkipVerify'),
  ...stringLists('certificatesSecrets rootCAsSecrets'),
  peerCertSANs: listOf(object(strings('type value'))),
  rootCAs: listOf({ ...object(strings('configMap secret')), minProperties: 1, maxProperties: 1 }),
  spiffe: object(stringLists('ids'), strings('trustDomain')),
};

/** The schemas of `spec`, by kind. Traefik serves none of these kinds until it can list all of them. */
export const traefikSpecs: Readonly<Fields> = {
  IngressRoute: route({
    routes: listOf(requiring('match', httpRule)),
    parentRefs: listOf(named()),
    tls: object(routeTls),
  }),
  IngressRouteTCP: route({
    routes: listOf(requiring('match', tcpRule)),
    tls: object(routeTls, booleans('passthrough')),
  }),
  IngressRouteUDP: route({ routes: listOf(object({ services: listOf(named(backend)) })) }),
  Middleware: middleware,
  MiddlewareTCP: object({
    inFlightConn: object(integers('amount')),
    ipAllowList: object(sourceRange),
    ipWhiteList: object(sourceRange),
  }),
  ServersTransport: object(transportTls, tlsVersions, booleans('disableHTTP2'), integers('maxIdleConnsPerHost'), {
    forwardingTimeouts: object(
      intOrStrings('dialTimeout idleConnTimeout pingTimeout readIdleTimeout responseHeaderTimeout'),
    ),
  }),
  ServersTransportTCP: object(intOrStrings('dialKeepAlive dialTimeout terminationDelay'), {
    proxyProtocol,
    tls: object(transportTls),
  }),
  TLSOption: object(
    tlsVersions,
    stringLists('alpnProtocols curvePreferences'),
    booleans('disableSessionTickets preferServerCipherSuites sniStrict'),
    { clientAuth: object(strings('clientAuthType'), stringLists('secretNames')) },
  ),
  TLSStore: object({
    certificates: listOf(certificate),
    defaultCertificate: certificate,
    defaultGeneratedCert: object(strings('resolver'), { domain }),
  }),
  TraefikService: object({
    weighted: object({ services: listOf(httpService), sticky }),
    highestRandomWeight: object({ services: listOf(httpService) }),
    mirroring: named(httpBackend, integers('maxBodySize'), booleans('mirrorBody'), {
      mirrors: listOf(named(httpBackend, integers('percent'))),
    }),
    failover: {
      ...object({
        service: httpService,
        fallback: httpService,
        errors: object(integers('maxRequestBodyBytes'), stringLists('status')),
      }),
      required: ['service', 'fallback', 'errors'],
    },
  }),
};
