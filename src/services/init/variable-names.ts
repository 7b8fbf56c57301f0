import { endsWithWord, hasWord, type Listing, listOf, wordsIn } from './rules.js'

/** The part of an address or a login that a variable holds. */
export type Part = 'url' | 'brokers' | 'host' | 'port' | 'user' | 'password' | 'database'

/** The last words of names. The first rule that matches applies. */
export const PARTS: readonly (Listing & { readonly part: Part })[] = [
  {
    name: 'url-name',
    part: 'url',
    reason: 'Clients have many words for a URL.',
    list: 'url uri dsn endpoint endpoint-url-s3 connection connection-string connectionstring conn-str connstr conn-string connstring',
  },
  {
    name: 'brokers-name',
    part: 'brokers',
    reason: 'Clients of clusters take a list of host:port.',
    list: 'broker brokers servers broker-list brokers-list servers-list',
  },
  {
    name: 'host-name',
    part: 'host',
    reason: 'A host is also called a server or an address.',
    list: 'host hostname host-name server addr address ip',
  },
  {
    name: 'port-name',
    part: 'port',
    reason: 'Containers often publish a server at another port.',
    list: 'port',
  },
  {
    name: 'user-name',
    part: 'user',
    reason: 'Examples leave the user to the reader.',
    list: 'user username user-name',
  },
  {
    name: 'password-name',
    part: 'password',
    reason: 'Examples leave the password to the reader.',
    list: 'password pass passwd pwd pw',
  },
  {
    name: 'database-name',
    part: 'database',
    reason: 'Examples leave the database to the reader.',
    list: 'name db database dbname',
  },
]

export const partOf = (words: readonly string[]): Part | undefined =>
  PARTS.find(({ list }) => endsWithWord(words, list))?.part

/** The words that are often joined to the next one, besides those of servers. */
export const JOINED: readonly Listing[] = [
  {
    name: 'joined-words',
    reason: 'Names such as DBHOST and APIKEY have no separator.',
    list: 'db api jwt secret access private session',
  },
]
const JOINED_ENDS = 'key secret token'

/**
 * Returns the words of a variable's name, without numbers as in `REDIS2_URL`.
 *
 * @param ofServers - the words of servers, which may be joined to the next one, as in `PGHOST`
 */
export function wordsOfVariable(name: string, ofServers: readonly string[] = []): string[] {
  const heads = [...ofServers, ...listOf(JOINED).split(' ')]
  const ends = `${listOf(PARTS)} ${JOINED_ENDS}`
  return wordsIn(name).flatMap((written) => {
    const word = heads.includes(written) ? written : written.replace(/\d+$/, '')
    const head = heads.find(
      (one) => one !== '' && word.startsWith(one) && hasWord([word.slice(one.length)], ends),
    )
    return head === undefined ? [word || written] : [head, word.slice(head.length)]
  })
}

/** The words of variables that describe some database. */
export const OF_DATABASE = 'db database typeorm sql'

/** Returns whether a variable selects the kind of SQL server, as `DB_DIALECT` does. */
export function isDialect(name: string): boolean {
  const words = wordsIn(name)
  const isOfDatabase = hasWord(words.slice(-2, -1), OF_DATABASE) || words.join() === 'dialect'
  return isOfDatabase && endsWithWord(words, 'dialect type client driver engine connection')
}

export function isSecret(name: string): boolean {
  const words = wordsOfVariable(name, ['pg'])
  const ends = 'pass password passwd passphrase pw pwd key key-id token salt credential credentials pin'
  // No other word ends like these two, so they count in CLIENTSECRET too.
  const isJoined = ['secret', 'password'].some((end) => words.at(-1)?.endsWith(end))
  return isJoined || hasWord(words, 'secret secrets') || endsWithWord(words, ends)
}
