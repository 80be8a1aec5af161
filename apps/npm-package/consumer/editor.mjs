// The editor of play.mjs. It changes the verb of a role, and saves the file with the line ends of Windows.
import { readFile, writeFile } from 'node:fs/promises';

const file = process.argv[2];
const text = await readFile(file, 'utf8');
await writeFile(file, text.replace('- get', '- watch').replaceAll(/\r?\n/g, '\r\n'));
