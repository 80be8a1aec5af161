import { exitWithParent } from './exit-with-parent.ts';

/**
 * This program stands in for the programs that Go's envtest starts. Its first argument is `kube-apiserver` or `etcd`.
 * envtest starts each of them twice, first with --help, so each loads only its own modules.
 */
const [program, ...args] = process.argv.slice(2);
exitWithParent(Number(process.env['WHERRY_ENVTEST_PARENT_PID'] || process.ppid));
if (program === 'etcd') (await import('./etcd.ts')).runEtcd(args);
else if (program === 'kube-apiserver') (await import('./kube-apiserver.ts')).runKubeApiserver(args);
else throw new Error('the first argument must be kube-apiserver or etcd');
