import fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { stringify } from 'yaml';
import { parseRegistries } from './registries-file.ts';

const loginOf = (auth: string) => parseRegistries(`configs: {a.io: {auth: ${auth}}}`).configs.get('a.io')?.login;
const urlsOf = (...endpoint: string[]) =>
  parseRegistries(stringify({ mirrors: { 'a.io': { endpoint } } }))
    .mirrors.get('a.io')
    ?.map(({ origin, path }) => origin + path);

test.each(['', '# nothing', '---\nmirrors:\nconfigs: null\nauths: {}\n---\n'])(
  'the file %j has no settings',
  (text) => {
    expect(parseRegistries(text)).toEqual({ mirrors: new Map(), configs: new Map() });
  },
);

test('empty fields of templates and generated files count as missing', () => {
  const text = `mirrors: {a.io: {endpoint: , rewrite: {}}, "*": }
configs: {a.io: {auth: {username: "", identitytoken: ""}, tls: {ca_file: , insecure_skip_verify: no}}}`;
  const { mirrors, configs } = parseRegistries(text);
  expect([...mirrors.values(), ...configs.values()]).toEqual([[], [], {}]);
});

test.each([
  ['https://b.io:5000/', 'https://b.io:5000/v2'],
  ['HTTP://B.io/v2/', 'http://b.io/v2'],
  ['b.io:5000/v2/hub', 'https://b.io:5000/v2/hub'],
  ['localhost:5000', 'http://localhost:5000/v2'],
  ['localhost:443', 'https://localhost/v2'],
  ['http://[fd00::1]:5000', 'http://[fd00::1]:5000/v2'],
  ['https://docker.io', 'https://registry-1.docker.io/v2'],
])('the endpoint %s means %s', (written, url) => {
  expect(urlsOf(written)).toEqual([url]);
});

test('endpoints keep their order, and count once', () => {
  expect(urlsOf('c.io', 'b.io', 'https://c.io/v2')).toEqual(['https://c.io/v2', 'https://b.io/v2']);
});

test.each(['0123', '1e3', '0x1F', '1.10', 'true', '12345678901234567890'])('the password %s stays text', (password) => {
  expect(loginOf(`{username: ann, password: ${password}}`)?.password).toBe(password);
});

test('an identity token is used without the name beside it, which containerd would prefer', () => {
  expect(loginOf('{username: ann, identity_token: t}')).toEqual({ username: '', password: '', identityToken: 't' });
});

test('anchors and merge keys work', () => {
  const { configs } = parseRegistries('configs: {a.io: &a {tls: {insecure_skip_verify: True}}, b.io: {<<: *a}}');
  expect(configs.get('b.io')?.tls?.skipsVerification).toBe(true);
});

test.each([
  ['mirror: {}', 'unknown field "mirror" (the file has mirrors, configs)'],
  ['- a', 'the file must be a map'],
  ['mirrors:\n---\nconfigs:', 'several documents'],
  ['mirrors:\n  a.io:\n  a.io:', 'must be unique at line'],
  ['mirrors:\u00a0{}\nconfigs:', 'no-break space'],
  ['mirrors:\n  *:\n    endpoint: []', 'quotes'],
  ['mirrors: {"../etc": {endpoint: []}}', 'mirrors: "../etc" is not HOST or HOST:PORT'],
  ['mirrors: {"*.a.io": }', 'an entry is for one whole registry'],
  ['mirrors: {a.io: {endpoint: "https://b"}}', 'mirrors[a.io].endpoint must be a list of URLs'],
  ['mirrors: {a.io: {endpoint: ["ftp://b"]}}', 'endpoint[0] must be of the form https://HOST'],
  ["mirrors: {a.io: {endpoint: ['https://b\"c']}}", 'endpoint[0] must be of the form https://HOST'],
  ['mirrors: {a.io: {endpoint: ["https://user:secret@b"]}}', 'put the login into configs'],
  ['mirrors: {a.io: {rewrite: {a: b}}}', /mirrors\[a.io\].rewrite is not supported.*\/v2\/PREFIX/],
  ['auths: {a.io: {}}', 'auths is not supported; put the login into configs'],
  ['configs: {"*": {auth: {identity_token: t}}}', 'replace * with the host of the registry'],
  ['configs: {a.io: {auth: {token: t}}}', /"configs\[a.io\].auth.token".*identity_token/],
  ['configs: {a.io: {auth: {username: ann}}}', 'needs both username and password'],
  ['configs: {a.io: {auth: {auth: "ann:secret"}}}', 'must be USERNAME:PASSWORD in base64'],
  ['configs: {a.io: {tls: {cert_file: /a}}}', 'needs both cert_file and key_file'],
  ['configs: {a.io: {tls: {insecure_skip_verify: maybe}}}', 'must be true or false'],
  ['configs: {a.io: , "https://a.io": {tls: {ca_file: /a}}}', 'two different entries for a.io'],
])('%j is refused', (text, message) => {
  expect(() => parseRegistries(text)).toThrow(message);
});

test('any password arrives unchanged, also in base64', () => {
  fc.assert(
    fc.property(fc.string({ unit: 'grapheme', minLength: 1 }), (password) => {
      const login = { username: 'ann', password };
      for (const auth of [login, { auth: Buffer.from(`ann:${password}`).toString('base64') }])
        expect(parseRegistries(stringify({ configs: { a: { auth } } })).configs.get('a')?.login).toEqual(login);
    }),
  );
});

test('no typing mistake puts a password into an error or a warning', () => {
  const warn = vi.spyOn(process, 'emitWarning');
  onTestFinished(() => warn.mockRestore());
  const samples = fc.constantFrom(
    'configs:\n  a.io:\n    auth:\n      username: ann\n      password: sesame7\n',
    'configs: {a.io: {auth: {username: ann, password: "sesame7"}}}',
    'mirrors:\n  a.io:\n    endpoint:\n    - https://ann:sesame7@b.io\n',
    'configs:\n  ann:sesame7@a.io:\n',
  );
  const insertions = fc.constantFrom('', ': ', '\n  ', '!a!', ...'*&!|>%@`"\'{}[],#?\\\t\n'.split(''));
  const edits = fc.array(fc.record({ at: fc.nat(), removed: fc.nat(1), inserted: insertions }), { maxLength: 3 });
  fc.assert(
    fc.property(samples, insertions, edits, (sample, prefix, changes) => {
      let text = sample.replace('sesame7', `${prefix}sesame7`);
      for (const { at, removed, inserted } of changes)
        text = text.slice(0, at % text.length) + inserted + text.slice((at % text.length) + removed);
      try {
        parseRegistries(text);
      } catch (error) {
        expect(String(error)).toMatch(/^Error: .*$/);
        expect(String(error)).not.toContain('sesame7');
      }
    }),
    { numRuns: 1_000 },
  );
  expect(warn).not.toHaveBeenCalled();
});
