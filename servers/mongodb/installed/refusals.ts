import { refusal, ServerError } from '../errors.js'
import { type Fields, isFields } from './bson.js'

export const READS = new Set(['find', 'aggregate', 'count', 'distinct'])
export const WRITES = new Set(['insert', 'update', 'delete', 'findAndModify', 'bulkWrite'])
export const LISTS = new Set(['listCollections', 'listIndexes', 'listDatabases'])
export const ENDS = new Set(['commitTransaction', 'abortTransaction'])

/** Commands that change collections and indexes, with their words in notes. */
export const DEFINITIONS = new Map([
  ['create', 'create'],
  ['createIndexes', 'create index'],
  ['dropIndexes', 'drop index'],
  ['collMod', 'configure'],
  ['drop', 'drop'],
  ['dropDatabase', 'drop'],
  ['renameCollection', 'rename'],
])

/** Commands that a secondary answers too. */
export const OF_ANY_MEMBER = new Set([
  ...['getMore', 'killCursors', 'endSessions', 'killSessions', 'refreshSessions'],
  ...['ping', 'buildInfo', 'connectionStatus', 'logout', 'listCommands', 'getParameter'],
])

const PASSED = [READS, WRITES, LISTS, ENDS, DEFINITIONS, OF_ANY_MEMBER]

/** Other spellings that the server accepts. */
const ALIASES = new Map([
  ['findandmodify', 'findAndModify'],
  ['buildinfo', 'buildInfo'],
  ['deleteIndexes', 'dropIndexes'],
  ['dbstats', 'dbStats'],
  ['collstats', 'collStats'],
  ['mapreduce', 'mapReduce'],
  ['ismaster', 'isMaster'],
])

/** Returns a command with the usual spelling of its name. */
export function spelled(command: Fields): Fields {
  const [[name, target] = ['', 1], ...others] = Object.entries(command)
  return ALIASES.has(name) ? Object.fromEntries([[ALIASES.get(name)!, target], ...others]) : command
}

export const commandName = (command: Fields): string => Object.keys(command)[0] ?? ''

/** Returns the database and the collection of a command: `shop.orders`. Without a collection, it ends with the dot. */
export function namespaceOf(command: Fields): string {
  const target = command[commandName(command)]
  return `${command.$db as string}.${typeof target === 'string' ? target : ''}`
}

/** @throws ServerError for the server's own data, which is full of real times and ids */
export function admitNamespace(ns: string): void {
  if (/^(local\.|config\.|admin\.system\.)|^[^.]*\.system\.(?!views$)/.test(ns))
    throw refusal(`access to ${ns.replace(/\.$/, '')}`)
}

/**
 * @param known - all commands of the real server
 * @throws ServerError for a command that the gate does not pass on
 */
export function admit(command: Fields, known: ReadonlySet<string>): void {
  const name = commandName(command)
  if (!PASSED.some((names) => names.has(name)))
    throw known.has(name)
      ? refusal(`the command ${name}`)
      : new ServerError(59, 'CommandNotFound', `no such command: '${name}'`)
  if (!OF_ANY_MEMBER.has(name) && name !== 'listCollections') admitNamespace(namespaceOf(command))
  if (name === 'aggregate' && command.explain === true) throw refusal('the command explain')
  if (name === 'getParameter' && (command[name] === '*' || isFields(command[name]) || hasOthers(command)))
    throw refusal('getParameter of anything but featureCompatibilityVersion')
  if (!DEFINITIONS.has(name)) return
  if (command.timeseries !== undefined) throw refusal('a time series collection')
  if (command.expireAfterSeconds !== undefined) throw refusal('expireAfterSeconds of a collection')
  if (name === 'renameCollection') for (const ns of [command[name], command.to]) admitNamespace(String(ns))
}

const hasOthers = (command: Fields): boolean =>
  Object.keys(command).some(
    (key) => !/^(\$|api|getParameter$|featureCompatibilityVersion$|lsid$|comment$|maxTimeMS$)/.test(key),
  )
