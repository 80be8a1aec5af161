workloads:
  rolling: { tag: '1.37' }
  recreated: { tag: '1.37' }
  stateful: { tag: '1.37' }
  daemon: { tag: '1.37' }
  too-large: { cpu: 100 }
  too-large-stateful: { cpu: 100 }
  loses-variable: { withoutVariable: true }
  loses-toleration: { withoutToleration: true }
  wrong-selector: { selects: nothing }
