import { expect, test } from 'vitest';
import { compileExpression } from '../expression.ts';
import { kubernetesEnvironment } from './index.ts';

function evaluate(text: string, variables: Record<string, unknown> = {}): unknown {
  const environment = kubernetesEnvironment.extend();
  for (const name of Object.keys(variables)) environment.variable(name, 'dyn');
  const { value, error } = compileExpression(text, environment).run(variables, 1_000_000);
  if (error !== undefined) throw error;
  return value;
}

/** Expressions, and the text that upstream's apiserver writes for their values with the clause %s. */
const values = `
[1,2,3].isSorted() --> true
[3,1].isSorted() --> false
[1,2,3].sum() --> 6
[1.5,2.5].sum() --> 4
[duration('1s'),duration('2s')].sum() --> 3s
[1,3,2].min() --> 1
[1,3,2].max() --> 3
[1,2,2].indexOf(2) --> 1
[1,2,2].lastIndexOf(2) --> 2
[1,2].indexOf(9) --> -1
'abc'.find('[bc]+') --> bc
'abc'.find('x') --> 
'123 abc 456'.findAll('[0-9]+') --> ["123", "456"]
'123 abc 456'.findAll('[0-9]+', 1) --> ["123"]
'abc'.charAt(1) --> b
'a😀c'.charAt(1) --> 😀
'a😀c'.charAt(3) --> 
'a😀c'.substring(1,2) --> 😀
'a😀c'.substring(2) --> c
'a😀c'.indexOf('c') --> 2
'a😀c'.indexOf('c', 2) --> 2
'😀a😀'.reverse() --> 😀a😀
'ab😀c'.reverse() --> c😀ba
'abcabc'.indexOf('b') --> 1
'abcabc'.indexOf('b', 2) --> 4
'abcabc'.lastIndexOf('b') --> 4
'abcabc'.lastIndexOf('b', 3) --> 1
'ABC'.lowerAscii() --> abc
'abc'.upperAscii() --> ABC
'a-b-c'.replace('-', '+') --> a+b+c
'a-b-c'.replace('-', '+', 1) --> a+b-c
'a,b,c'.split(',') --> ["a", "b", "c"]
'a,b,c'.split(',', 2) --> ["a", "b,c"]
'abcdef'.substring(2) --> cdef
'abcdef'.substring(2,4) --> cd
'  a '.trim() --> a
strings.quote('a"b') --> "a\\"b"
'%d %s %f %e %b %x %X %o'.format([1,'a',1.5,1.5,5,255,255,8]) --> 1 a 1.500000 1.500000×10⁰⁰ 101 ff FF 10
'%.2f %.3e'.format([1.234, 1234.5]) --> 1.23 1.234500×10⁰³
'%s'.format([[1,2.0,'a',true,null]]) --> [1, 2.000000, "a", true, null]
'%s'.format([{'a':1}]) --> {"a":1}
'%s'.format([duration('1h')]) --> 3600s
'%s'.format([timestamp('2020-01-01T00:00:00Z')]) --> 2020-01-01T00:00:00Z
'%x'.format(['abc']) --> 616263
'%x'.format([b'abc']) --> 616263
url('https://user:pass@example.com:80/a/b?query=1&query=2#f').getScheme() --> https
url('https://example.com:80/a').getHost() --> example.com:80
url('https://example.com:80/a').getHostname() --> example.com
url('https://example.com/a').getPort() --> 
url('https://[::1]:80/a').getHost() --> [::1]:80
url('https://[::1]:80/a').getHostname() --> ::1
url('https://example.com/a b').getEscapedPath() --> /a%20b
url('https://example.com/a?q=1&q=2&r=3').getQuery() --> {"q":["1", "2"], "r":["3"]}
url('/absolute/path').getEscapedPath() --> /absolute/path
url('//a/b').getEscapedPath() --> //a/b
url('https://example.com?x=/a').getEscapedPath() --> 
isURL('https://example.com') --> true
isURL('../relative') --> false
isURL('/abs') --> true
isURL('https://a:b:c/') --> false
url('https://example.com') == url('https://example.com') --> true
isQuantity('1.5Mi') --> true
isQuantity('1.5 Mi') --> false
quantity('50000G').isInteger() --> true
quantity('50k').asInteger() --> 50000
quantity('1.5').isInteger() --> false
quantity('50.7k').asApproximateFloat() --> 50700
quantity('50k').add(quantity('20k')) == quantity('70k') --> true
quantity('50k').add(20) == quantity('50020') --> true
quantity('50k').sub(20000) == quantity('30k') --> true
quantity('200M').compareTo(quantity('0.2G')) --> 0
quantity('150Mi').isGreaterThan(quantity('100Mi')) --> true
quantity('50M').isLessThan(quantity('100M')) --> true
quantity('1000m') == quantity('1') --> true
string(ip('192.168.0.1')) --> 192.168.0.1
ip('2001:db8::abcd').family() --> 6
isIP('127.0.0.1') --> true
isIP('127.0.0.256') --> false
ip.isCanonical('2001:db8::abcd') --> true
ip.isCanonical('2001:DB8::ABCD') --> false
ip('0.0.0.0').isUnspecified() --> true
ip('127.0.0.1').isLoopback() --> true
ip('224.0.0.1').isLinkLocalMulticast() --> true
ip('169.254.169.254').isLinkLocalUnicast() --> true
ip('192.168.0.1').isGlobalUnicast() --> true
ip('255.255.255.255').isGlobalUnicast() --> false
ip('127.0.0.1') == ip('127.0.0.1') --> true
ip('::1') == ip('0:0:0:0:0:0:0:1') --> true
isCIDR('192.168.0.0/16') --> true
isCIDR('192.168.0.0/33') --> false
cidr('192.168.0.0/24').containsIP(ip('192.168.0.1')) --> true
cidr('192.168.0.0/24').containsIP('192.168.1.1') --> false
cidr('192.168.0.0/16').containsCIDR(cidr('192.168.10.0/24')) --> true
cidr('192.168.1.0/24').containsCIDR('192.168.2.0/24') --> false
cidr('192.168.0.1/24').masked() == cidr('192.168.0.0/24') --> true
cidr('192.168.0.1/24').prefixLength() --> 24
string(cidr('192.168.0.1/24')) --> 192.168.0.1/24
cidr('::1/128').ip().family() --> 6
format.dns1123Label().validate('my-label').hasValue() --> false
!format.dns1123Label().validate('My_Label').hasValue() --> false
format.dns1123Label().validate('My_Label').value() --> ["a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')"]
format.dns1123Subdomain().validate('a.b').hasValue() --> false
format.dns1035Label().validate('1a').value() --> ["a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')"]
format.dns1123LabelPrefix().validate('a-').hasValue() --> false
format.dns1123SubdomainPrefix().validate('a.-').hasValue() --> false
format.dns1035LabelPrefix().validate('a-').hasValue() --> false
format.labelValue().validate('a b').value() --> ["a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')"]
format.uri().validate('http://a').hasValue() --> false
format.uuid().validate('x').value() --> ["does not match the UUID format"]
format.byte().validate('a?').value() --> ["invalid base64"]
format.date().validate('2020-13-01').value() --> ["invalid date"]
format.datetime().validate('2020').value() --> ["invalid datetime"]
format.named('dns1123Label').value().validate('a').hasValue() --> false
format.named('unknown').hasValue() --> false
isSemver('1.0.0') --> true
isSemver('v1.0') --> false
isSemver('v1.0', true) --> true
semver('1.2.3').major() --> 1
semver('1.2.3').minor() --> 2
semver('1.2.3').patch() --> 3
semver('1.2.3').isLessThan(semver('1.2.4')) --> true
semver('1.2.3-alpha').isLessThan(semver('1.2.3')) --> true
semver('1.2.3').isGreaterThan(semver('1.2.4')) --> false
semver('1.2.3').compareTo(semver('1.2.4')) --> -1
semver('1.2.3+build') == semver('1.2.3') --> true
sets.contains([1,2,3],[2]) --> true
sets.equivalent([1,2],[2,1,1]) --> true
sets.intersects([1],[2]) --> false
matches('abc', '^a') --> true
'abc'.matches('b') --> true
[1,2,3].all(x, x > 0) --> true
[1,2,3].exists_one(x, x > 2) --> true
[1,2,3].existsOne(i, v, v > 2) --> true
[1,2,3].all(i, v, i < v) --> true
[1,2,3].exists(i, v, i == 1 && v == 2) --> true
[1,2,3].transformList(i, v, v * 2) --> [2, 4, 6]
[1,2,3].transformList(i, v, i > 0, v * 2) --> [4, 6]
{'a':1}.transformMap(k, v, v + 1) --> {"a":2}
{'a':1}.transformMapEntry(k, v, {k: v + 1}) --> {"a":2}
{'a':1,'b':2}.all(k, k != 'c') --> true
{'a':1}.map(k, k) --> ["a"]
[1,2] + [3] --> [1, 2, 3]
1 in [1,2] --> true
'a' in {'a':1} --> true
size('abc') --> 3
'abc'.size() --> 3
size([1]) --> 1
string(1) --> 1
string(1.5) --> 1.5
string(true) --> true
string(timestamp('2020-01-01T00:00:00Z')) --> 2020-01-01T00:00:00Z
string(duration('90m')) --> 5400s
int('5') --> 5
int(5.7) --> 5
int(timestamp('2020-01-01T00:00:00Z')) --> 1577836800
uint(5) --> 5
double('1.5') --> 1.5
bool('true') --> true
bytes('abc') --> abc
type(1) == int --> true
type('a') == string --> true
dyn(1) == 1.0 --> true
timestamp('2020-01-01T10:20:30.5Z').getFullYear() --> 2020
timestamp('2020-01-01T10:20:30.5Z').getMonth() --> 0
timestamp('2020-01-01T10:20:30.5Z').getDayOfMonth() --> 0
timestamp('2020-01-01T10:20:30.5Z').getDate() --> 1
timestamp('2020-01-01T10:20:30.5Z').getDayOfYear() --> 0
timestamp('2020-01-01T10:20:30.5Z').getDayOfWeek() --> 3
timestamp('2020-01-01T10:20:30.5Z').getHours() --> 10
timestamp('2020-01-01T10:20:30.5Z').getHours('+02:00') --> 12
timestamp('2020-01-01T10:20:30.5Z').getHours('Europe/Berlin') --> 11
timestamp('2020-01-01T10:20:30.5Z').getMilliseconds() --> 500
timestamp('2020-01-01T10:20:30Z') + duration('1h') --> 2020-01-01T11:20:30Z
timestamp('2020-01-01T10:20:30Z') - timestamp('2020-01-01T10:20:00Z') --> 30s
duration('90m').getHours() --> 1
duration('90m').getMinutes() --> 90
duration('1.5s').getMilliseconds() --> 1500
duration('1h') > duration('1m') --> true
optional.of(1).value() --> 1
optional.none().orValue(2) --> 2
optional.of(1).hasValue() --> true
optional.ofNonZeroValue(0).hasValue() --> false
[optional.of(1), optional.none()].size() --> 2
{'a':1}[?'a'].orValue(0) --> 1
{'a':1}[?'b'].orValue(7) --> 7
[1][?0].orValue(0) --> 1
optional.of(1).or(optional.of(2)).value() --> 1
optional.of(1).optMap(x, x+1).value() --> 2
optional.of(1).optFlatMap(x, optional.of(x+1)).value() --> 2
'a' + 'b' --> ab
b'a' + b'b' --> ab
7 / 2 --> 3
7 % 2 --> 1
-7 / 2 --> -3
-7 % 2 --> -1
7.0 / 2.0 --> 3.5
1 < 2 ? 'a' : 'b' --> a
r'\\d' --> \\d
'\\u00e9' --> é
'é'.size() --> 1
'a'.startsWith('a') --> true
'a'.endsWith('b') --> false
'abc'.contains('b') --> true
0x1F --> 31
1u + 2u --> 3
1e3 --> 1000
null == null --> true
has({'a':1}.a) --> true
has({'a':{'b':1}}.a.b) --> true
`;

test.each(
  values
    .trim()
    .split('\n')
    .map((line) => line.split(' --> ') as [string, string]),
)('%s is %s', (expression, text) => {
  expect(evaluate(`'%s'.format([${expression}])`)).toBe(text);
});

test.each([
  "int(timestamp('1969-12-31T23:59:59.5Z')) == -1",
  "string(timestamp('1969-12-31T23:59:59.000000001Z')) == '1969-12-31T23:59:59.000000001Z'",
  "timestamp('2020-01-01T00:00:00.000002Z') - timestamp('2020-01-01T00:00:00Z') == duration('2us')",
  "'%.2f %.2f %.0f %.1f'.format([0.125, 0.375, -2.5, 0.15]) == '0.12 0.38 -2 0.1'",
  "'a😀'.replace('', '-') == '-a-😀-' && 'ab'.replace('', '-', 2) == '-a-b'",
  "!isIP('fe80::1%eth0') && !isIP('::ffff:10.0.0.1') && !isIP('010.0.0.1') && !isCIDR('10.0.0.0/08')",
  "cidr('10.0.0.0/8').containsIP(cidr('10.0.0.0/4').ip())",
])('%s is true', (expression) => {
  expect(evaluate(expression)).toBe(true);
});

test.each([
  ['uint(-0.5)', /unsigned integer overflow/],
  ['[1][dyn(1u)]', /index out of bounds: 1$/],
  ["ip('a')", /IP Address "a" parse error/],
  ["cidr('1.2.3.4/33')", /network address parse error/],
  ["semver('1.2')", /invalid semantic version/],
  ["quantity('1x')", /quantities must match/],
  ["quantity('1.5').asInteger()", /cannot convert value to integer/],
  ['[].min()', /min called on empty list/],
  ["'%s %s'.format([1])", /index 1 out of range/],
])('%s fails', (expression, message) => {
  expect(() => evaluate(expression)).toThrow(message);
});

test('has() accepts elements of lists, and the variables of nested macros do not conflict', () => {
  const self = { list: [{ path: 'a' }], map: { b: 2n } };
  expect(evaluate('has(self.list[0].path) && !has(self.list[0].other)', { self })).toBe(true);
  expect(evaluate('[1, 2].transformList(i, v, [3].transformList(j, w, i * 100 + v * 10 + w))')).toEqual([
    [13n],
    [123n],
  ]);
  expect(evaluate("self.map.exists(key, value, key == 'b' && value == 2)", { self })).toBe(true);
  expect(evaluate('[0.000000000001].exists(i, v, v > 0.0)')).toBe(true);
});
