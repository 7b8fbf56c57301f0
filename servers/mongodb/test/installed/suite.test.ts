import { describe } from 'vitest'
import { mongodb } from 'seedbed/mongodb'
import { serverSuite } from '../../../../test/server-suite.js'
import { installation } from './installation.js'

describe.skipIf(installation === undefined)('installed', () => {
  serverSuite(mongodb, {
    module: 'seedbed/mongodb',
    client: new URL('../programs/suite-client.cjs', import.meta.url),
    options: { server: true },
    isInstalled: true,
  })
})
