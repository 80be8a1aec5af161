import { testExample } from './example.ts';

testExample({
  folder: 'examples/operator-java',
  commands: { cluster: 'mvn test -Dtest=WebsiteReconcilerTest#deletion*', check: 'mvn test -Dtest=CheckOperatorTest' },
  processes: { test: /^\S+\/java .*surefirebooter/, operator: /^\S+\/java .*website\.Main/ },
  bug: {
    file: 'src/main/java/com/example/website/WebsiteDeployment.java',
    from: '@Override',
    to: '@Override protected boolean addOwnerReference() { return false; } @Override',
    // The SDK finds the Deployment by its owner, so the status never follows.
    failure: 'but was: <Status[readyReplicas=0]>',
  },
});
