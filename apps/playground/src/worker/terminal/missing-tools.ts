import { apiserverPort } from '../../node/net.ts';

const noHosts =
  'The nodes are simulated, and have no system to log in to. "wherry simulate stop NODE" turns one off.\nFor a real node, run "wherry up" on a Linux computer.';

const ingressAdvice = 'For an Ingress, use: curl -H "Host: NAME" localhost';

/** The programs that courses use and the tab lacks, each with another way to do the step. */
const groups: Readonly<Record<string, string>> = {
  helm: 'Run "helm template" on your computer, drop the result on this page, and use "kubectl apply -f".\nTo practise Helm itself, use it with "wherry play" on your computer.',
  'openssl cfssl':
    'Its cluster has no certificates. To practise with them, use "wherry play" on your computer.\nTo try the permissions of a user without a certificate, add --as=NAME to kubectl.',
  'ssh scp systemctl journalctl crictl kubeadm': noHosts,
  'docker podman buildah nerdctl': 'It cannot build images. To run one, use "kubectl run NAME --image=IMAGE".',
  'etcdctl etcdutl':
    'Its store can only be reached through kubectl.\nTo practise backups, run "wherry up" on a Linux computer.',
  'minikube kind k3d vagrant': `The cluster is already running: try "kubectl get nodes". Its NodePorts and Ingresses are on localhost.\n${noHosts}`,
  'apt apt-get yum dnf apk brew snap pip npm': 'Nothing can be installed here. Type help to see what there is.',
  'git python python3 node go make ssh-keygen': 'Do this step on your computer, and drop the files on this page.',
  'sudo su': `You are already root here, but this terminal is not on a node.\n${noHosts}`,
  'kubens kubectx': 'To change the namespace, use "kubectl config set-context --current --namespace=NAME".',
  kustomize: 'Run "kubectl kustomize DIR" on your computer, drop the result on this page, and use "kubectl apply -f".',
  yq: 'Use "kubectl get ... -o json | jq", or change a file with vi or sed.',
  column: 'For a table, use "kubectl get ... -o custom-columns=NAME:.metadata.name".',
  'find tree': 'Use "du -a" to list all files, or "grep -r TEXT ." to search them.',
  man: 'Use "kubectl COMMAND -h", "kubectl explain KIND", or help.',
};
const adviceByTool = new Map(
  Object.entries(groups).flatMap(([names, advice]) => names.split(' ').map((name) => [name, advice])),
);

export const missingTools: readonly string[] = [...adviceByTool.keys()];

/** Returns the note for a feature that the shell reports, such as "the command helm" or "the option -x of ls". */
export function explainMissing(what: string): string {
  if (what === 'the option --resolve of curl') return `This curl does not have --resolve. ${ingressAdvice}`;
  const advice = adviceByTool.get(what.replace(/^the command /, ''));
  const general = 'Type help to see what it has. With "wherry play" on your computer, you can use your own shell.';
  return `This browser tab does not have ${what}.\n${advice ?? general}`;
}

/** Returns the note for a request that the shell could not send. */
export function explainUnreachable(what: string): string {
  if (what !== 'https') {
    return `This terminal reaches only localhost. Use that in place of the address of a node. Type help for more.\n${ingressAdvice}`;
  }
  return `This browser tab has no certificates. HTTPS works only as "curl -k https://localhost:${apiserverPort}".`;
}
