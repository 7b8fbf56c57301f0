/** Says why a route has never succeeded, and what would help. */
import { relative } from 'node:path'
import type { MessageFormat } from '../../engine/trace/message-format.js'
import { installCommand } from '../../hosting/server/installed/install-command.js'
import {
  complaintsIn,
  decided,
  type Decision,
  filesIn,
  PASSWORD,
  textOrNothing,
  when,
} from '../requests/index.js'
import { isRefused } from './judge/failures.js'
import type { Remedy } from './result.js'
import { answerOf } from './steps.js'
import type { Visit } from './walk.js'

export interface Setting {
  readonly formats: ReadonlyMap<string, MessageFormat>
  /** The folder of the service, and whether its requests are in a flow. */
  readonly folder: string
  readonly hasFlow: boolean
}

export const errorSentence = ({ text, place }: NonNullable<Visit['error']>): string =>
  `${place ?? 'a package'} throws "${text.replace(/\s+/g, ' ').slice(0, 300)}"`

/** Returns what was observed behind a refusal: the failed statement, the exception, or the condition that was true. */
export function causeOf(
  { outcome, answer, error, logged, unset, branches }: Visit,
  { formats }: Setting,
): string {
  const step = outcome.steps.findLast(isRefused)
  const last = branches.at(-1)
  if (step !== undefined)
    return `${step.server} answers "${answerOf(step, formats.get(step.server)).join('; ').slice(0, 200)}" to "${step.text.slice(0, 120)}"${error?.place ? ` of ${error.place}` : ''}`
  if (outcome.death && answer.status === 0 && !error?.place)
    return `${outcome.death.node} ends with "${outcome.death.reason}"`
  if (error !== undefined)
    return errorSentence(error) + (unset.length > 0 ? `, and ${unset.join(', ')} is not set` : '')
  if (logged !== undefined) return `the service logs "${logged.trim()}"`
  return last?.holds ? `it ends after "${last.code.slice(0, 120)}" in ${last.place}` : ''
}

/** Returns the table that an error of PostgreSQL, MySQL or SQLite misses. */
export const lackedTable = (error: string): string | undefined =>
  /(?<=(?<!of )relation \S*)\w+(?=\W+ does not exist)|(?<=Table \S*)\w+(?=' doesn't exist)|(?<=no such table: )\w+/.exec(
    error,
  )?.[0]

/** The last request of a route, and what else is known about the service. */
export interface Failed
  extends Pick<Visit, 'request' | 'answer' | 'statements' | 'unset' | 'base' | 'error' | 'outcome'>, Setting {
  readonly cause: string
  /** The software of each server. */
  readonly servers: Readonly<Record<string, string>>
  /** Whether any route has answered with another status than 404. */
  readonly hasRoutes: boolean
  /** Whether the scenario has an `oidcIssuer`. */
  readonly hasIssuer?: boolean
  /** The names that programs have looked up, and that no node has. */
  readonly unknownHosts: readonly string[]
}

/** A line is copied into a shell or a file, so it contains only such text of the service. */
const HARMLESS = /^[\w.:/-]+$/
const ACCOUNT = '--value email=ADDRESS --value password=PASSWORD'

const originOf = ({ request }: Failed): string => /^\w+:\/\/[\w.:-]+/.exec(request.url)?.[0] ?? ''

export const REMEDIES: readonly Decision<Failed, Remedy>[] = [
  {
    name: 'wrong prefix',
    reason: 'A service that knows none of the routes has them elsewhere.',
    decide: (failed) =>
      when(failed.answer.status === 404 && !failed.hasRoutes, {
        advice: 'No route was found at this address. Name the right one',
        line: `--url ${originOf(failed)}/PREFIX`,
      }),
  },
  {
    name: 'missing table',
    reason: 'The database names it, and so does the file that creates it.',
    decide({ cause, folder }) {
      const table = lackedTable(cause)
      if (table === undefined) return undefined
      const creates = new RegExp(`create ?table.{0,40}\\b${table}\\b`, 'i')
      const found = filesIn(folder).find(
        (one) => /\.(sql|md|[cm]?[jt]s)$/.test(one) && creates.test(textOrNothing(one, 1e6)),
      )
      const file = HARMLESS.exec(relative(folder, found ?? folder).replaceAll('\\', '/'))?.[0]
      if (file?.endsWith('s'))
        return {
          advice: `${file} creates the table ${table}, and has not run. Add the program that runs it to the scenario`,
          line: "setUp: [{ file: './FILE', args: [] }],",
        }
      const advice = `${file ?? 'No file'} has SQL for the table ${table}. Give the tables to the database in the scenario`
      return { advice, line: `schema: './${file?.endsWith('.sql') ? file : 'FILE.sql'}',` }
    },
  },
  {
    name: 'invalid statement',
    reason: 'No value of a request makes a column exist.',
    decide: ({ cause }) =>
      when(/error (42703|42S22|1054)/.test(cause), {
        advice: 'The statement does not fit the tables. Correct it, or add the missing migration',
        line: "schema: './FILE.sql',",
      }),
  },
  {
    name: 'unset variable',
    reason: 'The code has read it before its error.',
    decide: ({ unset: [name], error, outcome }) =>
      when(name !== undefined && error !== undefined && !outcome.steps.some(isRefused), {
        advice: `Give ${name} a value in the \`env\` of the scenario`,
        line: `${name}: 'VALUE',`,
      }),
  },
  {
    name: 'missing service',
    reason: 'A call to a host that does not exist fails, and the route with it.',
    decide({ answer, cause, unknownHosts }) {
      const hosts = unknownHosts.filter((one) => HARMLESS.test(one))
      const host =
        hosts.find((one) => (cause + answer.text).includes(one)) ??
        when(answer.status >= 500 && /^$|fetch failed|connect/i.test(cause), hosts.at(-1))
      return when(host !== undefined, {
        advice: `The service has called ${host}, which the scenario lacks. Add it to the programs`,
        line: `'${host}': stub({ 'POST /PATH': {} }),`,
      })
    },
  },
  {
    name: 'rate limit',
    reason: 'A search sends far more requests than a person.',
    decide: ({ answer }) =>
      when(answer.status === 429, {
        advice:
          'Raise the rate limit with the variable that the service reads, in the options of the program',
        line: "env: { VARIABLE: '1000000' },",
      }),
  },
  {
    name: 'login in the flow',
    reason: 'The search takes its users and its headers from the requests of the flow.',
    decide: ({ answer: { status }, request, hasFlow, hasIssuer }) =>
      when(
        hasFlow && !hasIssuer && (status === 401 || status === 403) && !PASSWORD.test(request.body ?? ''),
        {
          advice: `Who may send this? In the flow, ${request.user ? 'log in such a user and' : 'make a login succeed, or'} give this request the header`,
          line: 'authorization: Bearer TOKEN',
        },
      ),
  },
  {
    name: 'no user',
    reason: 'The request had no credentials, because no sign-up or login has succeeded.',
    decide: ({ answer, request, hasFlow }) =>
      when(answer.status === 401 && !hasFlow && request.user === undefined, {
        advice: `Nobody is logged in. Write the login into a .http file, name an account of the seed data with ${ACCOUNT}, or give a token`,
        line: "--header 'Authorization: Bearer TOKEN'",
      }),
  },
  {
    name: 'other credentials',
    reason: 'A route that refuses a logged-in user wants a key or a signature.',
    decide: ({ answer, hasFlow }) =>
      when(answer.status === 401 && !hasFlow, {
        advice: 'The login of a user is not enough. Give the key that this route wants',
        line: "--header 'NAME: KEY'",
      }),
  },
  {
    name: 'missing claim',
    reason: 'The rights of a user from an issuer are in its token.',
    decide: ({ answer, hasIssuer }) =>
      when([401, 403].includes(answer.status) && hasIssuer === true, {
        advice: 'The token lacks a claim or a right. Add it to the options of oidcIssuer',
        line: "claims: { NAME: 'VALUE' },",
      }),
  },
  {
    name: 'missing right',
    reason: 'No seeded account and no other value in the row of a user has helped.',
    decide: ({ answer, hasFlow }) =>
      when(answer.status === 403 && !hasFlow, {
        advice: 'No user had this right. Create one in the setUp of the program, and name it',
        line: ACCOUNT,
      }),
  },
  {
    name: 'refused value',
    reason: 'The answer names the field.',
    decide({ answer, request: { url, body = '' }, statements, hasFlow }) {
      const names = complaintsIn(answer).map(({ path }) => path.at(-1)!)
      const own = names.filter(
        (name) =>
          HARMLESS.test(name) &&
          answer.status < 500 &&
          (statements.length === 0 || (url + body).includes(name)),
      )
      return when(own.length > 0, {
        advice: 'Give a value that the service accepts',
        line: [...new Set(own)]
          .slice(0, 3)
          .map((name) => (hasFlow ? `"${name}": VALUE,` : `--value ${name}=VALUE`))
          .join(' '),
      })
    },
  },
  {
    name: 'empty table',
    reason: 'No other id can help.',
    decide({ statements, base: { tables }, cause, answer }) {
      const table = statements
        .findLast(({ reads }) => reads.length > 0)
        ?.reads.find((one) => !tables[one]?.length)
      return when(
        /^[\w/-]+$/.test(table ?? '') && (answer.status < 500 || !/ (answers|throws) "/.test(cause)),
        {
          advice: `It has found no row in ${table}. Correct the request that creates one, or add seed data`,
          line: "setUp: ['./FILE'],",
        },
      )
    },
  },
]

export const POSTGRESQL = { apt: 'postgresql', brew: 'postgresql@17', conda: 'postgresql' }
const MONGODB = { brew: 'mongodb/brew/mongodb-community@8.0', conda: 'mongodb=8' }

/** The JavaScript operators of MongoDB, which seedbed rejects on an installed server too. */
const MONGODB_SCRIPT = /\$(where|function|accumulator) is not simulated/

/** Returns the remedy for a feature that a server does not simulate. Only MongoDB and PostgreSQL have an installed server with more features. */
function suggestInstalledServer({ cause, servers }: Failed): Remedy | undefined {
  const software = servers[cause.split(' answers "')[0]] ?? ''
  if (software.startsWith('PGlite'))
    return {
      advice: `PGlite lacks this feature. PostgreSQL has it: ${installCommand(POSTGRESQL)}, and require it in the scenario`,
      line: 'postgres({ server: true })',
    }
  return when(/^MongoDB.*\(simulated\)$/.test(software) && !MONGODB_SCRIPT.test(cause), {
    advice: `The built-in MongoDB lacks this feature. A real server has more: ${installCommand(MONGODB)}, and require it in the scenario`,
    line: 'mongodb({ server: true })',
  })
}

/** Returns the remedy for a route, or undefined if its cause is unknown or has none. */
export function remedyFor(failed: Failed): Remedy | undefined {
  const { answer, cause, hasFlow, request } = failed
  // A missing feature can cause any status, so the remedies that depend on the status do not apply.
  if (cause.includes('is not simulated by seedbed')) return suggestInstalledServer(failed)
  return (
    decided(REMEDIES, failed) ??
    // Only these statuses blame the request.
    when(answer.status >= 400 && answer.status < 500, {
      advice: `Which request does the service accept? Write it into ${hasFlow ? 'the flow' : 'a .http file'}`,
      line: request.route,
    })
  )
}
