import { program } from 'commander';
import { buildPlayground } from './build.ts';
import { runBuildCommand } from './static-files.ts';

program.description('Build the playground as a folder of static files, and serve it on 127.0.0.1.');
await runBuildCommand(program, 'playground', buildPlayground);
