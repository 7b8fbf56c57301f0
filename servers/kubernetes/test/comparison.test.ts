import { kubernetes } from 'seedbed/kubernetes'
import { comparisonSuite } from '../../../test/comparison/suite.js'

comparisonSuite('Kubernetes', {
  probes: new URL('probes/', import.meta.url),
  // The real cluster has one API server, whose cache is never far behind.
  servers: () => ({ kubernetes: kubernetes({ staleFor: 0 }) }),
  env: { URL: 'http://kubernetes:6443' },
  seeds: 1,
  refused: [
    'server-side apply',
    'logs',
    'tables',
    'rules in a definition',
    'a watch with initial events',
    'other built-in groups',
  ],
})
