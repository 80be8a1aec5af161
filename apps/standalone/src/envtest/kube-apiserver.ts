import { runDaemon } from '@wherry/daemon';
import { envtestFlags, separateFlags } from './flags.ts';

/** Runs the stand-in for kube-apiserver as the main program of this process. */
export function runKubeApiserver(args: readonly string[]): void {
  const { known, ignored } = separateFlags(args);
  runDaemon(
    {
      name: 'kube-apiserver',
      description: 'Serves the Kubernetes API for envtest. Flags of upstream that are not listed here are ignored.',
      flags: envtestFlags,
      async run(context) {
        if (ignored.length > 0) context.log.warn({ flags: ignored }, 'ignoring unsupported flags');
        const { runControlPlane } = await import('./control-plane.ts');
        await runControlPlane(context, process.env);
      },
    },
    known,
  );
}
