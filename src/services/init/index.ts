export {
  type Companion,
  declared,
  type ExportedServer,
  forwardTo,
  readyMade,
  type Requested,
  serversIn,
  wordOf,
} from './companion.js'
export { nameOf } from './files.js'
export { IssuerSearch, type Trial } from './issuer.js'
export { extensionsIn } from './kinds.js'
export { withMailHosts } from './mail-hosts.js'
export { type Project, projectIn } from './project.js'
export {
  afterFailedStep,
  withAddresses,
  withMissingVariables,
  withOtherStart,
  withSqlInstead,
} from './repairs.js'
export { scenarioText, serversOf, type SetUpProgram, type System, type Visits } from './scenario-text.js'
export { type Survey, survey, unvisited } from './survey.js'
export { WebCalls } from './web-calls.js'
