import type { DataStatement } from 'seedbed/server'

/** The tables that SQL reads and writes. */
export type SqlAccess = Omit<DataStatement, 'text'>

/** Stands for every table. */
const ALL = '*'

/** Matches a comment, a string, a quoted name, the body of a function, a parameter, a word or another character. */
const TOKEN =
  /--[^\n]*|\/\*[^]*?\*\/|[eE]'(?:[^'\\]+|\\[^]|'')*'?|'[^']*'?|(?:"[^"]*")+|(?:`[^`]*`)+|(\$(?:[A-Za-z_]\w*)?\$)[^]*?\1|\$\d+|[\w\u0080-\uffff][\w$\u0080-\uffff]*|\S/g

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/))

/** First words of statements that concern only their connection. */
const OF_SESSION = words('set show reset listen unlisten discard deallocate prepare close use')
const WITHOUT_TABLES = words('begin start savepoint release rollback abort notify fetch move')
const QUERIES = words(
  '( select with values table insert update delete merge copy truncate lock declare explain',
)
/** Words that end a list of tables. */
const CLAUSES = words(`select values with where group having order limit offset window union intersect except
  set returning for fetch conflict when in restart cascade to`)
/** Words that may precede a parenthesis, and functions that use no table. */
const HARMLESS =
  words(`all and any array as between by case cast conflict cube distinct else except exists filter from group having ilike in
  include insert intersect is join lateral like limit materialized not offset on only or over returning rollup row select set sets some then to union
  using values varying when where with zone explain copy stdin stdout
  abs age avg bool_and bool_or btrim cardinality ceil ceiling char_length chr clock_timestamp coalesce concat concat_ws convert_from count crypt
  current_database current_schema current_schemas current_setting current_timestamp currval date date_bin date_part date_trunc decode dense_rank
  digest encode every exp extract first_value floor format gen_random_bytes gen_random_uuid gen_salt generate_series greatest initcap lag last_value
  lastval lead least left length ln log lower lpad ltrim max md5 min mod now nullif octet_length percentile_cont percentile_disc pg_backend_pid
  pg_is_in_recovery pg_sleep plainto_tsquery position power random rank repeat replace right round row_number row_to_json rpad rtrim set_config
  setweight sha256 sign similarity split_part sqrt starts_with statement_timestamp stddev strpos substr substring sum timezone transaction_timestamp
  translate trim trunc ts_headline ts_rank unaccent unnest upper uuidv4 uuidv7 version websearch_to_tsquery`)
const HARMLESS_FAMILY =
  /^(jsonb?_(agg|array|build|each|extract|insert|object|path|populate|set|strip|to|typeof)|array_(agg|append|cat|length|position|prepend|remove|to)|string_(agg|to)|regexp_|uuid_generate_|make_(date|interval|time)|to_(char|date|json|number|timestamp|ts|reg)|(ts|tstz|date|num|int[48])range$)/
/** Functions that use no table, but whose order among connections matters. */
const ORDERED = /^(pg_(try_)?advisory_|pg_notify$|nextval$|setval$)/
const CATALOG = /^(pg_|information_schema\.)/

/** Further functions of another dialect than that of PostgreSQL, which use no table. */
export interface Functions {
  readonly harmless: RegExp
  /** Those whose order among connections matters. */
  readonly ordered: RegExp
}

/** Returns SQL on one line, with values instead of `$1`, `$2` and so on. */
export function withValues(sql: string, values: readonly (string | null)[]): string {
  const filled = sql.replace(TOKEN, (token) => {
    if (token.startsWith('--')) return ''
    const value = /^\$\d+$/.test(token) ? values[Number(token.slice(1)) - 1] : undefined
    if (value === undefined) return token
    return value === null ? 'NULL' : `'${value.replaceAll("'", "''")}'`
  })
  return filled.replace(/\s+/g, ' ').trim()
}

/**
 * Returns the tables that SQL reads and writes, or `*` if it cannot tell. It knows no schema, so it does not see through views and triggers. Returns undefined
 * for SQL that concerns only the connection or the catalog.
 */
export function accessOf(sql: string, functions?: Functions): SqlAccess | undefined {
  const statements: string[][] = [[]]
  for (const token of sql.match(TOKEN) ?? [])
    if (token === ';') statements.push([])
    else if (!/^(--|\/\*)/.test(token))
      statements.at(-1)!.push(/^["`]/.test(token) ? token : token.toLowerCase())
  return together(statements.map((tokens) => accessOfOne(tokens, functions)))
}

/** Returns what several statements do together. */
export function together(parts: readonly (SqlAccess | undefined)[]): SqlAccess | undefined {
  const all = parts.filter((one) => one !== undefined)
  if (all.length === 0) return undefined
  const tables = (kind: 'reads' | 'writes'): string[] => {
    const names = new Set(all.flatMap((one) => one[kind]))
    return names.has(ALL) ? [ALL] : [...names]
  }
  const commits = all.some((one) => one.commits)
  return { reads: tables('reads'), writes: tables('writes'), ...(commits && { commits }) }
}

function accessOfOne(tokens: readonly string[], functions: Functions | undefined): SqlAccess | undefined {
  const [first] = tokens
  if (first === undefined || OF_SESSION.has(first)) return undefined
  if (first === 'commit' || first === 'end') return { reads: [], writes: [], commits: true }
  if (WITHOUT_TABLES.has(first)) return { reads: [], writes: [] }
  return QUERIES.has(first) ? new Query(tokens, functions).access() : { reads: [ALL], writes: [ALL] }
}

/** The part of a query within one pair of parentheses. */
interface Level {
  /** Whether `FROM` introduces tables here. In `extract(year FROM born)` it does not. */
  isQuery: boolean
  /** The use of a table after a comma. */
  list?: Use | undefined
  /** The name that `WITH` gives to this part. */
  readonly defines?: string | undefined
}

/** `change` reads and writes. */
type Use = 'read' | 'insert' | 'change'

const isName = (token = ''): boolean => /^(["`]|[a-z_\u0080-\uffff](?!'))/.test(token)
const unquoted = (token: string): string =>
  /^["`]/.test(token) ? token.slice(1, -1).replaceAll(token[0] + token[0], token[0]) : token

/** Finds the tables of one statement. */
class Query {
  private readonly reads = new Set<string>()
  private readonly writes = new Set<string>()
  /** The names that `WITH` has defined. */
  private readonly defined = new Set<string>()
  private readonly levels: Level[] = [{ isQuery: false }]
  private readonly calls: string[] = []
  /** The use of the next name, if it is that of a table. */
  private expected: Use | undefined
  private at = 0

  constructor(
    private readonly tokens: readonly string[],
    private readonly functions: Functions | undefined,
  ) {}

  access(): SqlAccess | undefined {
    for (; this.at < this.tokens.length; this.at++) this.take(this.tokens[this.at])
    const [reads, writes] = [this.reads, this.writes].map((all) =>
      [...all].filter((one) => !CATALOG.test(one)),
    )
    const ordered = this.functions?.ordered ?? ORDERED
    const isOrdered = this.calls.some((name) => ordered.test(name))
    const hasTables = reads.length + writes.length > 0
    if (!hasTables && !isOrdered && this.reads.size > 0) return undefined
    if (this.calls.some((name) => !ordered.test(name))) return { reads: [ALL], writes: [ALL] }
    return hasTables || isOrdered ? { reads, writes } : undefined
  }

  private take(token: string): void {
    const level = this.levels.at(-1)!
    if (token === '(' || token === '[') {
      if (this.expected !== 'read') this.expected = undefined
      this.levels.push({ isQuery: false, list: this.expected })
    } else if (token === ')' || token === ']') {
      if (level.defines !== undefined) this.defined.add(level.defines)
      if (this.levels.length > 1) this.levels.pop()
    } else if (token === ',') this.expected = level.list
    else if (isName(token) && !this.takeKeyword(token, level) && !this.takeDefinition()) this.takeName()
  }

  /** Returns whether the word is a keyword that says where tables follow. */
  private takeKeyword(word: string, level: Level): boolean {
    const { tokens, at } = this
    const [before, after] = [tokens[at - 1], tokens[at + 1]]
    if (before === '.' || before === 'as')
      if (!QUERIES.has(word) || after === ',' || after === 'from') return false
    const begins = before === undefined || before === '(' || before === ')' || tokens[0] === 'explain'
    const expect = (use: Use | undefined, list?: Use): true => {
      this.expected = use
      level.list = list
      return true
    }
    if (/^(select|update|delete|merge)$/.test(word)) level.isQuery = true
    if (CLAUSES.has(word) && (word !== 'with' || after !== 'ordinality'))
      return (/^(in|to|when)$/.test(word) && level.list === 'read') || expect(undefined)
    if (this.expected !== undefined && /^(only|lateral|table)$/.test(word)) return true
    if (word === 'into') return expect(before === 'insert' ? 'insert' : 'change')
    if (word === 'update' && begins && after !== 'set') return expect('change')
    if (word === 'from' && before === 'delete') return expect('change')
    if (word === 'from' && level.isQuery && before !== 'distinct') return expect('read', 'read')
    if (word === 'join' || (word === 'table' && begins)) return expect('read', 'read')
    if (word === 'using' && level.isQuery && level.list === undefined) return expect('read', 'read')
    if (at > 0) return false
    if (word === 'copy') return expect(tokens.includes('stdin') ? 'insert' : 'read')
    return (word === 'truncate' || word === 'lock') && expect('change', 'change')
  }

  /** Reads `name (columns) AS MATERIALIZED (` of a `WITH`, if it is next. */
  private takeDefinition(): boolean {
    const { tokens, at } = this
    if (this.expected !== undefined || !/^(with|recursive|,)$/.test(tokens[at - 1] ?? '')) return false
    let next = tokens[at + 1] === '(' ? tokens.indexOf(')', at) + 1 : at + 1
    if (tokens[next++] !== 'as') return false
    while (tokens[next] === 'not' || tokens[next] === 'materialized') next++
    if (tokens[next] !== '(') return false
    const name = unquoted(tokens[at])
    if (tokens.includes('recursive')) this.defined.add(name)
    this.levels.push({ isQuery: false, defines: name })
    this.at = next
    return true
  }

  /** Reads the name of a table, a function or a column, with its qualifiers. */
  private takeName(): void {
    const { tokens, expected } = this
    const before = tokens[this.at - 1]
    const parts = [unquoted(tokens[this.at])]
    for (; tokens[this.at + 1] === '.' && isName(tokens[this.at + 2]); this.at += 2)
      parts.push(unquoted(tokens[this.at + 2]))
    this.expected = undefined
    const name = parts
      .slice(-2)
      .join('.')
      .replace(/^public\./, '')
    const isCall = tokens[this.at + 1] === '(' && before !== 'copy' && (expected ?? 'read') === 'read'
    if (isCall) {
      const own = name.replace(/^pg_catalog\./, '')
      // A type with its size, or an alias with its columns.
      const isOther = before === 'as' || before === ':' || before === ')'
      const isHarmless = HARMLESS.has(own) || HARMLESS_FAMILY.test(own) || this.functions?.harmless.test(own)
      if (!isOther && !isHarmless) this.calls.push(own)
    } else if (expected === 'read') {
      if (parts.length > 1 || !this.defined.has(name)) this.reads.add(name)
    } else if (expected !== undefined) {
      this.writes.add(name)
      if (expected === 'change' || tokens.includes('conflict')) this.reads.add(name)
    }
  }
}
