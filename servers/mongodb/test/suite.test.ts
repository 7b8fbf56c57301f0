import { mongodb } from 'seedbed/mongodb'
import { serverSuite } from '../../../test/server-suite.js'

serverSuite(mongodb, {
  options: { server: false },
  module: 'seedbed/mongodb',
  client: new URL('programs/suite-client.cjs', import.meta.url),
})
