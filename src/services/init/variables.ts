import { addressIn, addressOf, hostsOf, isAt, speaksHttp, toNeighbour, urlOf } from './addresses.js'
import { defaultsOf } from './companion.js'
import { PLACEHOLDER, type Variables } from './env-files.js'
import type { Sources } from './files.js'
import { isHttp, isSql, kindOfDialect, kindOfUrl, schemeOf } from './kinds.js'
import { decided, type Decision, endsWithWord, hasWord, isAmong } from './rules.js'
import type { Found } from './servers.js'
import { isDialect, isSecret, partOf, wordsOfVariable } from './variable-names.js'
import { OWNERS, type Setting, type Variable } from './variable-owners.js'
import { urlsRead, variablesRead } from './variables-read.js'

interface Facts extends Variable {
  /** The server that it describes. */
  readonly server: Found | undefined
  /** Whether its value is empty, or asks the reader for one. */
  readonly isBlank: boolean
  /** Whether the code has a default for it. */
  readonly hasDefault: boolean
}

type ValueRule<Input = Facts> = Decision<Input, string>

/** Values that stand for none. */
export const BLANKS: readonly Decision<string, boolean>[] = [
  {
    name: 'value-to-fill-in',
    reason: 'Examples write <password>, xxx or your-key for the reader to replace.',
    decide: (value) => /^(<.*>|\*+|\.{3}|x{3,}|your[-_ ].*)$/i.test(value),
  },
]

/** Rules that look at the value first. */
export const BY_VALUE: readonly ValueRule[] = [
  {
    name: 'url-of-server',
    reason: 'The scheme of a URL names its server, so the variable may have any name.',
    decide({ value, kinds, servers }) {
      const kind = kindOfUrl(kinds, value)
      if (kind === undefined) return undefined
      const ofKind = servers.filter((one) => one.kind === kind)
      const server = ofKind.find((one) => isAt(one, addressIn(value))) ?? ofKind.at(0)
      return server === undefined ? value : urlOf(server, value)
    },
  },
  {
    name: 'dialect',
    reason: 'DB_DIALECT must name the SQL server of the scenario. For knex, DB_CLIENT names its driver.',
    decide({ name, words, value, hasDefault, kinds, servers }) {
      const stated = kindOfDialect(kinds, value)
      if (!isDialect(name) || (stated === undefined && (value !== '' || hasDefault))) return undefined
      const present = servers.map(({ kind }) => kind).filter(isSql)
      if (present.length === 0 || present.includes(stated!)) return value
      return endsWithWord(words, 'client') ? present[0].packages[0] : present[0].word
    },
  },
  {
    name: 'url-of-program',
    reason: 'An HTTP URL leads to another program or to the outside, unless its server speaks HTTP.',
    decide: ({ value, server, neighbours }) =>
      isHttp(value) && !speaksHttp(server) ? (toNeighbour(value, neighbours) ?? value) : undefined,
  },
  {
    name: 'url-of-other-product',
    reason: 'DATABASE_URL=file:./dev.db does not lead to a server of the scenario.',
    decide: ({ value }) =>
      value.startsWith('file:') || (schemeOf(value) !== undefined && !isHttp(value)) ? value : undefined,
  },
]

/** Rules for the variables that describe a server. */
export const OF_SERVER: readonly ValueRule<Facts & { readonly server: Found }>[] = [
  {
    name: 'host-as-url',
    reason: 'Some variables for URLs contain only a host.',
    decide: ({ part, value, isBlank, server }) =>
      part === 'url' && !isBlank && /^[a-z\d.-]+(:\d+)?$/.test(value) ? hostLike(value, server) : undefined,
  },
  {
    name: 'server-url',
    reason: 'A URL that is empty or incomplete must lead to the node.',
    decide: ({ part, server }) => (part === 'url' ? urlOf(server) : undefined),
  },
  {
    name: 'server-list',
    reason: 'A list of brokers is separated by commas, or is JSON.',
    decide: ({ part, value, server }) =>
      part !== 'brokers' ? undefined : value.startsWith('[') ? `["${addressOf(server)}"]` : addressOf(server),
  },
  {
    name: 'server-host',
    reason: 'A host must be the node.',
    decide: ({ part, value, server }) => (part === 'host' ? hostLike(value, server) : undefined),
  },
  {
    name: 'server-port',
    reason: 'A port must be that of the node, not a published one.',
    decide: ({ part, server }) => (part === 'port' ? server.port?.toString() : undefined),
  },
  {
    name: 'required-login',
    reason: 'Some simulated servers accept only one password, or none.',
    decide: ({ part, server, dependencies }) =>
      part === 'user' || part === 'password' ? server.kind.requiredLogin?.(dependencies)[part] : undefined,
  },
  {
    name: 'user-for-required-password',
    reason: 'A password needs a user, and the default in the code may be empty.',
    decide: ({ part, isBlank, server: { kind }, dependencies }) =>
      part === 'user' && isBlank && kind.requiredLogin?.(dependencies).password
        ? kind.login?.user
        : undefined,
  },
  {
    name: 'usual-login',
    reason: 'Clients of databases fail without a user, a password or a database.',
    decide: ({ part, isBlank, hasDefault, server }) =>
      isBlank && !hasDefault && (part === 'user' || part === 'password' || part === 'database')
        ? server.kind.login?.[part]
        : undefined,
  },
  {
    name: 'no-invented-login',
    reason:
      'A placeholder would make a client log in or encrypt. Only clients of HTTP services need some key.',
    decide: ({ value, hasDefault, server }) => (hasDefault || !speaksHttp(server) ? value : undefined),
  },
]

/** Returns the host of a server, with its port if the old value has one. */
const hostLike = (value: string, server: Found): string =>
  /:\d+$/.test(value) ? addressOf(server) : server.name

/** Rules for the remaining variables. */
export const OF_PROGRAM: readonly ValueRule[] = [
  {
    name: 'host-of-program',
    reason: 'The node of a service has only one of its host names.',
    decide: ({ part, value, neighbours }) =>
      part === 'host' ? neighbours.find((one) => hostsOf(one).includes(value))?.name : undefined,
  },
  {
    name: 'value-stays',
    reason: 'A value is kept, and so is a default in the code. An empty value would hide that default.',
    decide: ({ name, value, isBlank, hasDefault, given }) =>
      !isBlank || (hasDefault && !given.has(name)) ? value : undefined,
  },
  {
    name: 'own-port',
    reason: 'Without a port, a program listens at a random one.',
    decide: ({ name }) =>
      isAmong(name, 'PORT APP_PORT HTTP_PORT SERVER_PORT API_PORT') ? '3000' : undefined,
  },
  {
    name: 'private-value',
    reason: 'The program gets the real value from its private file.',
    decide: ({ value }) => (value === PLACEHOLDER ? value : undefined),
  },
  {
    name: 'node-env',
    reason: 'Schemas of variables refuse an empty NODE_ENV.',
    decide: ({ name }) => (name === 'NODE_ENV' ? 'development' : undefined),
  },
  {
    name: 'token-lifetime',
    reason: 'jsonwebtoken throws for an empty lifetime. This one is long enough in seconds and in ms.',
    decide: ({ words }) =>
      hasWord(words, 'jwt token') &&
      hasWord(words, 'expire expires expired expiry expiration expiresin lifetime')
        ? '3600000'
        : undefined,
  },
  {
    name: 'salt-rounds',
    reason: 'bcrypt needs a number of rounds, and 4 is the fastest.',
    decide: ({ words }) => (endsWithWord(words, 'salt-rounds') ? '4' : undefined),
  },
  {
    name: 'secret',
    reason:
      'Programs fail without a secret for their tokens. A key that no example lists usually enables an outside service.',
    decide: ({ name, words, given }) =>
      isSecret(name) && (given.has(name) || hasWord(words, 'secret jwt session cookie token-key'))
        ? PLACEHOLDER
        : undefined,
  },
  {
    name: 'variable-of-definition',
    reason: 'The definition of a server lists the variables by which programs usually find it.',
    decide: ({ name, servers }) =>
      servers
        .map(({ kind, name: host, port }) => {
          const { definition } = kind.source.server
          return new Map(
            Object.entries(definition.env?.(host, { ...defaultsOf(definition), port }) ?? {}),
          ).get(name)
        })
        .find((value) => value !== undefined),
  },
]

/**
 * Returns the variables of one program, rewritten so that they lead to the nodes of the scenario.
 *
 * @param sources - its code. The variables that it reads are added if a rule has a value for them
 */
export function rewritten(setting: Setting, sources?: Sources): Variables {
  const { given, kinds, servers } = setting
  const read = sources === undefined ? new Map<string, boolean>() : variablesRead(sources)
  const ofServers = kinds.flatMap(({ variables }) => variables)
  const all = new Map(given)
  for (const name of new Set([...given.keys(), ...read.keys()])) {
    const words = wordsOfVariable(name, ofServers)
    const variable = { ...setting, name, words, part: partOf(words), value: given.get(name) ?? '' }
    const value = valueFor(variable, read.get(name) === true)
    if (value !== variable.value) all.set(name, value)
  }
  for (const [name, server] of sources === undefined ? [] : urlsRead(sources, servers))
    if (!all.get(name)?.includes('://')) all.set(name, urlOf(server))
  return all
}

function valueFor(variable: Variable, hasDefault: boolean): string {
  const { value } = variable
  const server = decided(OWNERS, variable) ?? undefined
  const isBlank = value === '' || value === PLACEHOLDER || decided(BLANKS, value) === true
  const facts = { ...variable, server, isBlank, hasDefault }
  return (
    decided(BY_VALUE, facts) ??
    (server && decided(OF_SERVER, { ...facts, server })) ??
    decided(OF_PROGRAM, facts) ??
    value
  )
}
