import { isName, tokensOf, unquoted } from './tokens.js'

type Kind = 'read' | 'update' | 'insert' | 'delete' | 'lock'

/** The tables and functions in a statement. */
export interface Analysis {
  readonly tokens: readonly string[]
  /** Whether it does nothing but read, write or lock rows. */
  readonly isQuery: boolean
  /** The tables in their order, each with its schema if the statement names one. */
  readonly tables: readonly { readonly name: readonly string[]; readonly kind: Kind }[]
  /** The words before parentheses, with their schema: functions, and keywords such as `exists`. */
  readonly calls: readonly string[]
  /** Whether an insert treats existing rows in another way. */
  readonly hasConflicts: boolean
}

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/))

const QUERIES = words(
  '( select with values table insert replace update delete merge copy truncate lock declare explain',
)
/** Words that end a list of tables. */
const CLAUSES = words(`select values with where group having order limit offset window union intersect except
  set returning for fetch conflict when in restart cascade restrict to`)
/** Words that may stand between a keyword and its table. */
const MODIFIERS = words(
  'only lateral table tables ignore low_priority high_priority delayed quick temp temporary unlogged',
)

/** Analyses each statement in SQL of PostgreSQL or MySQL. It knows no schema, so it does not see through views and triggers. @internal */
export const analyseSql = (sql: string): Analysis[] => tokensOf(sql).map((tokens) => new Query(tokens))

/** The part of a query within one pair of parentheses. */
interface Level {
  /** Its last word that begins a statement. Without one, `FROM` introduces no table, as in `extract(year FROM born)`. */
  verb?: string
  /** The use of a table after a comma. */
  list?: Kind | undefined
  /** The name that `WITH` gives to this part. */
  readonly defines?: string | undefined
}

/** Finds the tables of one statement. */
class Query implements Analysis {
  readonly isQuery: boolean
  readonly tables: { name: readonly string[]; kind: Kind }[] = []
  readonly calls: string[] = []
  hasConflicts: boolean
  /** The names that `WITH` has defined. */
  private readonly defined = new Set<string>()
  private readonly levels: Level[] = [{}]
  /** The use of the next name, if it is that of a table. `merge` has the uses of the statement's actions. */
  private expected: Kind | 'merge' | undefined
  private at = 0

  constructor(readonly tokens: readonly string[]) {
    this.isQuery = QUERIES.has(tokens[0])
    this.hasConflicts = tokens[0] === 'replace'
    if (!this.isQuery) {
      // `CREATE TABLE … AS` and `PREPARE … AS` contain a query.
      const as = tokens.findIndex((word, i) => word === 'as' && QUERIES.has(tokens[i + 1]))
      this.at = as < 0 ? tokens.length : as + 1
    }
    for (; this.at < tokens.length; this.at++) this.take(tokens[this.at])
  }

  private take(token: string): void {
    const level = this.levels.at(-1)!
    if (token === '(' || token === '[') {
      if (this.expected !== 'read') this.expected = undefined
      this.levels.push({ list: this.expected })
    } else if (token === ')' || token === ']') {
      if (level.defines !== undefined) this.defined.add(level.defines)
      if (this.levels.length > 1) this.levels.pop()
    } else if (token === ',') this.expected = level.list
    else if (!isName(token)) this.expected = undefined
    else if (!this.takeKeyword(token, level) && !this.takeDefinition()) this.takeName()
  }

  private expect(kind: Query['expected'], list?: Kind): true {
    this.expected = kind
    this.levels.at(-1)!.list = list
    return true
  }

  /** Returns whether the word is a keyword that says where tables follow. */
  private takeKeyword(word: string, level: Level): boolean {
    const before = this.tokens[this.at - 1]
    const after = this.tokens[this.at + 1]
    const isAlias = before === 'as' && (!QUERIES.has(word) || after === ',' || after === 'from')
    if (before === '.' || isAlias) return false
    if (this.expected !== undefined) {
      if (
        (MODIFIERS.has(word) && (isName(after) || after === '(') && !CLAUSES.has(after)) ||
        (word === 'rows' && after === 'from')
      )
        return true
      // These words are not reserved.
      if (/^(conflict|restart|cascade|merge)$/.test(word)) return false
    }
    if (word === 'select') level.verb = word
    if (word === 'conflict' || (word === 'duplicate' && after === 'key')) {
      this.hasConflicts ||= before === 'on'
      return before === 'on' && this.expect(undefined)
    }
    if (CLAUSES.has(word)) {
      const isInCondition =
        /^(in|to|when)$/.test(word) || (word === 'with' && /^(ordinality|time)$/.test(after))
      return (isInCondition && level.list === 'read') || this.expect(undefined)
    }
    return this.takeVerb(word, level) || this.takePreposition(word, level)
  }

  /** Returns whether the word begins a statement. */
  private takeVerb(word: string, level: Level): boolean {
    const { tokens, at } = this
    const before = tokens[at - 1]
    const after = tokens[at + 1]
    const begins =
      at === 0 || /^([()]|as|explain|analy[sz]e|verbose|all|union|intersect|except)$/.test(before)
    if (!begins || (after === '(' && word !== 'copy')) return false
    if (/^(insert|replace|update|delete|merge)$/.test(word)) level.verb = word
    if (word === 'insert' || (word === 'replace' && at === 0)) return this.expect('insert')
    if (word === 'update') return this.expect('update', 'update')
    if (word === 'table') return this.expect('read')
    if (at > 0) return false
    if (word === 'copy') return this.expect(after !== '(' && tokens.includes('from') ? 'insert' : 'read')
    if (word === 'truncate') return this.expect('delete', 'delete')
    return word === 'lock' && this.expect('lock', 'lock')
  }

  private takePreposition(word: string, level: Level): boolean {
    const before = this.tokens[this.at - 1]
    if (word === 'into')
      return (
        /^(out|dump)file$/.test(this.tokens[this.at + 1]) ||
        this.expect(level.verb === 'merge' ? 'merge' : 'insert')
      )
    if (word === 'join' || (word === 'straight_join' && level.list !== undefined))
      // A hint of MySQL, such as `USE INDEX FOR JOIN (a)`, names no table.
      return this.expect(before === 'for' ? undefined : 'read', 'read')
    if (level.verb === undefined) return false
    if (word === 'using')
      return level.list === undefined && level.verb !== 'select' && this.expect('read', 'read')
    if (word !== 'from' || before === 'distinct') return false
    if (level.verb !== 'delete') return this.expect('read', 'read')
    level.verb = 'delete from'
    return this.expect('delete')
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
    this.levels.push({ defines: name })
    this.at = next
    return true
  }

  /** Reads the name of a table, a function or a column, with its qualifiers. */
  private takeName(): void {
    const { tokens, expected } = this
    const before = tokens[this.at - 1]
    const first = tokens[this.at]
    const parts = [unquoted(first)]
    for (; tokens[this.at + 1] === '.' && isName(tokens[this.at + 2]); this.at += 2)
      parts.push(unquoted(tokens[this.at + 2]))
    this.expected = undefined
    const name = parts.slice(-2)
    if (tokens[this.at + 1] === '(' && before !== 'copy' && (expected ?? 'read') === 'read') {
      // A type with its size, or an alias with its columns.
      if (before !== 'as' && before !== ':' && before !== ')') this.calls.push(name.join('.'))
    } else if (expected === 'merge') {
      const actions = tokens.filter(
        (word, i) => tokens[i - 1] === 'then' && /^(insert|update|delete)$/.test(word),
      )
      this.hasConflicts = true
      for (const kind of new Set(actions)) this.tables.push({ name, kind: kind as Kind })
    } else if (expected !== undefined) {
      const isOther =
        expected === 'read' && parts.length === 1 && (first === 'dual' || this.defined.has(parts[0]))
      if (!isOther) this.tables.push({ name, kind: expected })
    }
  }
}
