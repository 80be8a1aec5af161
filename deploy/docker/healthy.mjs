// Health check: `node healthy.mjs [PROGRAM=]URL...` succeeds if each URL returns the status 200. Certificates are not
// verified, because the requests do not leave the container.
//
// Docker does not restart an unhealthy container. So if the port of a PROGRAM is open, but there is no answer for two
// minutes, the check kills that program, and its container starts it again. A program that is loading has no open port.
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

const options = { 'hang-seconds': { type: 'string', default: '120' } };
const { values, positionals } = parseArgs({ options, allowPositionals: true });

const results = await Promise.allSettled(positionals.map(check));
const failures = results.filter(({ status }) => status === 'rejected');
for (const { reason } of failures) console.error(reason.message);
process.exit(failures.length === 0 ? 0 : 1);

async function check(argument) {
  const [, program, url] = /^(?:([^:=]+)=)?(.*)$/.exec(argument);
  const status = await Promise.race([request(url), wait(program === undefined ? 4 : Number(values['hang-seconds']))]);
  if (status === 200) return;
  if (status !== undefined) throw new Error(`${url} returned the status ${status}`);
  const hanging = readdirSync('/proc').filter((pid) => /^\d+$/.test(pid) && mayKill(pid, program));
  for (const pid of hanging) process.kill(Number(pid), 'SIGKILL');
  throw new Error(`${url} did not respond in time${hanging.length === 0 ? '' : `, so ${program} was killed`}`);
}

function request(url) {
  const get = url.startsWith('https:') ? https.get : http.get;
  return new Promise((resolve, reject) => {
    get(url, { rejectUnauthorized: false }, (response) => resolve(response.statusCode)).on('error', reject);
  });
}

/** Waits in steps, so that a pause of the whole host counts as one second. */
async function wait(seconds) {
  for (let waited = 0; waited < seconds; waited++) await sleep(1_000);
}

/** Whether a process runs the program in this container, not in one of its pods, and no debugger holds it. */
function mayKill(pid, program) {
  const read = (file) => readFileSync(`/proc/${pid}/${file}`, 'utf8');
  try {
    if (basename(read('cmdline').split('\0')[1] ?? '') !== program) return false;
    if (readlinkSync(`/proc/${pid}/ns/mnt`) !== readlinkSync('/proc/self/ns/mnt')) return false;
    const [, state] = /^State:\s+(.)/m.exec(read('status'));
    const hasInspector = readdirSync(`/proc/${pid}/task`).some((id) => read(`task/${id}/comm`) === 'InspectorIo\n');
    return state !== 't' && !(state === 'S' && hasInspector);
  } catch (error) {
    // The process has ended, or belongs to another user.
    if (['ENOENT', 'ESRCH', 'EACCES'].includes(error.code)) return false;
    throw error;
  }
}
