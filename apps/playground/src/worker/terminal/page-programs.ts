import { readTextFile } from '@wherry/basics';
import { fileErrorReason } from '@wherry/command-line';
import { fromBytes, resolvePath, toBytes, type Program } from '@wherry/shell';
import type { PageApi } from '../messages.ts';
import { editFile } from './editors.ts';

const help = `kubectl ...     Also called wherry or k
kubectl why     Finds the cause of a problem
kubectl trace   Shows who did what to an object
wherry simulate Stops and starts parts, such as a node
edit FILE       Opens an editor, as do vi and nano
share FILE      Makes a link with its manifests

The shell has pipes, loops, alias and history, and
jq, grep, sed, less, diff, watch, tar and base64.
Press Tab on an empty line to list all commands.
It has no helm, kustomize, openssl, ssh or docker.

Tab completes. The arrows recall earlier lines.
Ctrl-C stops a command. Shift-Esc leaves the terminal.
Files that you drop on the page arrive in ~.

curl reaches NodePorts on localhost, and the ports of
"kubectl port-forward ... &" and "kubectl proxy &".
Ingresses are on port 80:
curl -H 'Host: shop.example.com' localhost
`;

/** Returns the programs that belong to the page. */
export function createPagePrograms(page: PageApi): Record<string, Program> {
  const edit = forOneFile((path) => editFile(page, path, { isVi: false }));
  const vi = forOneFile((path) => editFile(page, path, { isVi: true }));
  return {
    edit,
    vi,
    vim: vi,
    nano: edit,
    share: forOneFile(async (path) => page.share(await readTextFile(path))),
    // Courses begin with `complete -F __start_kubectl k`. Tab completes kubectl and k without it.
    complete: async () => 0,
    help: (process) => process.print(help).then(() => 0),
  };
}

function forOneFile(run: (path: string) => Promise<void>): Program {
  return async (process) => {
    try {
      const [name, ...others] = process.args;
      if (name === undefined || others.length > 0) throw new Error('give the name of one file');
      await run(fromBytes(resolvePath(process.cwd, name)));
      return 0;
    } catch (error) {
      await process.printError(toBytes(`error: ${fileErrorReason(error)}\n`));
      return 1;
    }
  };
}
