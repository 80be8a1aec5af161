import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { temporaryFolder } from '../testing/temporary-folder.ts';
import { ImageMonitor } from './image-monitor.ts';

test.each(['an event', 'a restart'])('Docker is asked for its images again only after %s', async (change) => {
  let requests = 0;
  let status = 200;
  let events: ServerResponse | undefined;
  const socket = join(temporaryFolder(), 'docker.sock');
  const docker = createServer(({ url = '' }, response) => {
    requests++;
    response.writeHead(url.startsWith('/images/') ? status : 200, { 'api-version': '1.41' }).flushHeaders();
    if (url.startsWith('/events')) events = response;
    else response.end();
  });
  await once(docker.listen(socket), 'listening');
  onTestFinished(() => void docker.close());
  using monitor = new ImageMonitor();
  const hasLost = (mayAsk = true) => monitor.hasLostImages(`unix://${socket}`, ['wherry/demo:1'], () => mayAsk);

  expect(await hasLost(false)).toBe(false);
  expect(requests).toBe(0);
  for (let round = 0; round < 10; round++) expect(await hasLost()).toBe(false);
  expect(requests).toBe(4);

  status = 404;
  if (change === 'an event') events!.write('{"Action":"untag"}\n');
  else events!.destroy();
  await eventually(() => hasLost());
  expect(await hasLost()).toBe(true);
});
