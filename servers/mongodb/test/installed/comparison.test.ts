// @module-tag long
import { describe } from 'vitest'
import { mongodb } from 'seedbed/mongodb'
import { comparisonSuite } from '../../../../test/comparison/suite.js'
import { installation } from './installation.js'

describe.skipIf(installation === undefined)('behind the gate', () =>
  comparisonSuite('The installed MongoDB', {
    probes: new URL('../probes/', import.meta.url),
    servers: () => ({ db: mongodb({ server: true }) }),
    env: { URL: 'mongodb://db' },
    refused: ['explain'],
  }),
)
