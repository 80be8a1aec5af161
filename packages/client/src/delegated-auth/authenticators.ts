export { CertificateAuthenticator } from './authenticate-certificate.ts';
export { FrontProxyAuthenticator, type RequestHeaderOptions } from './authenticate-front-proxy.ts';
export { connectionOf, type ClientCertificate, type Connection } from './peer-certificate.ts';
export { credentialIdKey, type User } from './user.ts';
