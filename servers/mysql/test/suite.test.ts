import { describe } from 'vitest'
import { mysql } from 'seedbed/mysql'
import { serverSuite } from '../../../test/server-suite.js'
import { installation } from './installation.js'

describe.skipIf(installation === undefined)('installed', () => {
  serverSuite(mysql, {
    module: 'seedbed/mysql',
    client: new URL('programs/suite-client.cjs', import.meta.url),
    options: { schema: 'CREATE TABLE stored_keys (id int AUTO_INCREMENT PRIMARY KEY, name text)' },
    isInstalled: true,
  })
})
