import { contractSuite, ways } from './contract.js'

contractSuite(ways, 'long')
