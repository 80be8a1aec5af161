import { runBuildCommand } from '@wherry/playground/static-files';
import { program } from 'commander';
import { buildSite } from './build.ts';

program.description(
  'Build the manual and the playground as one folder of static files, and serve it on 127.0.0.1. ' +
    'Source files are linked if GITHUB_SERVER_URL and GITHUB_REPOSITORY are set, as they are in a workflow.',
);
await runBuildCommand(program, 'site', buildSite);
