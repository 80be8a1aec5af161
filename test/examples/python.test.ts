import { testExample } from './example.ts';

testExample({
  folder: 'examples/operator-python',
  commands: { cluster: '.venv/bin/pytest -k collected', check: '.venv/bin/pytest -k crash' },
  processes: { test: /^\S+ \S+\/pytest /, operator: /^\S+ -m kopf run/ },
  bug: {
    file: 'website_operator.py',
    from: 'kopf.append_owner_reference(deployment, body)',
    to: '',
    failure: 'AssertionError: the Deployment is left',
  },
});
