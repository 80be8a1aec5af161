// Serves the folder in the argument on port 80. Below /cut and /damaged, it serves the same files with that fault.
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

createServer((request, response) => {
  const [, fault, name] = /^(?:\/(cut|damaged))?(.*)/.exec(decodeURIComponent(request.url));
  const path = join(process.argv[2], name);
  if (!existsSync(path)) {
    response.writeHead(404).end();
    return;
  }
  const content = readFileSync(path);
  if (fault === 'damaged') content[1000] ^= 1;
  response.writeHead(200, { 'content-length': content.length });
  if (fault === 'cut') response.write(content.subarray(0, content.length / 2), () => response.destroy());
  else response.end(content);
}).listen(80, () => console.log('listening'));
