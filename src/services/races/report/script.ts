import { escapeUnprintable } from '../../../tools/report/text/safe-text.js'
import { OF_ISSUER } from '../../requests/index.js'
import { identifiersIn } from '../judge/normalise.js'
import { LINK } from '../links.js'
import type { LinkedRequest, RaceFinding, RaceOutcome } from '../result.js'
import { isRequest } from '../trials/http.js'
import { compared } from './compared.js'
import { ORIGIN } from './parts.js'
import { concealRecord } from '../../../runs/secrets/references.js'

/** The text of race-program.mjs. scripts/race-program.ts puts it here. */
declare const RACE_PROGRAM: string
/** Matches the lines of that text that only tsc needs, and those that stand for the constants of a finding. */
const TYPES = /^ *\/\*\* @.*\n/gm
const CONSTANTS = /^import \{ LINK \}[^]*?^const race = .*\n/m

/** Matches what stands for a secret of a recording, or for a variable. */
const PLACEHOLDER = /(?:\{\{)?(recorded-(?:secret|value)-\d+|\$\{[\w.#|:%-]+(?<!\|literal)\})/g

interface Statuses {
  readonly label: string
  readonly statuses: readonly number[]
}

/** A finding, as its script has it. */
export interface Race {
  readonly summary: string
  readonly origins: readonly string[]
  /** null in place of the requests whose routes are in `leftOut`. */
  readonly setUp: readonly (LinkedRequest | null)[]
  readonly leftOut: readonly string[]
  readonly requests: readonly LinkedRequest[]
  readonly reads: readonly LinkedRequest[]
  readonly outcome: Statuses
  readonly serial: readonly Statuses[]
  /** The route that fails after the race. */
  readonly breaks: string | null
  readonly dies: boolean
  readonly differences: readonly string[]
  /** A text that occurs in the answer to this request only in the race. */
  readonly leak: { readonly by: number; readonly value: string } | null
  /** The placeholders for secrets, each with the field that has it. */
  readonly secrets: readonly { readonly placeholder: string; readonly use: string }[]
  readonly pool: NonNullable<RaceFinding['pool']> | null
}

/** Returns the services to which the script of a finding sends requests, such as `http://api:3000`. It needs an address for each. */
export function originsOf({ script: { setUp, requests, reads } }: RaceFinding): string[] {
  return [...new Set([...requests, ...setUp, ...reads].flatMap(({ url }) => ORIGIN.exec(url) ?? []))]
}

/**
 * Returns a program for plain Node that tries a race against a running instance. Returns undefined if a client cannot do that: it can neither reset the connection
 * between a service and its database, nor read a token in a row or a mail, nor hold a job, nor edit data. It also lacks the hook and the issuer of the scenario.
 */
export function raceScript(finding: RaceFinding): string | undefined {
  const { script, variables } = concealRecord({ script: finding.script })
  const { summary, outcome, serial, breaks, death, isInterrupted, leak, pool } = finding
  // A set-up request that needs such a token is left out. The race seldom depends on it.
  const setUp: (LinkedRequest | null)[] = []
  const canSend = (request: LinkedRequest): boolean =>
    [...JSON.stringify(request).matchAll(LINK)].every(
      ([, n, part]) => part !== 'effect' && setUp[Number(n)] !== null,
    )
  for (const request of script.setUp) setUp.push(canSend(request) ? request : null)
  if (script.needsHook === true || script.setUp.some(({ route }) => route.endsWith(OF_ISSUER)))
    return undefined
  if (finding.edits !== undefined) return undefined
  if (isInterrupted || !script.requests.every((one) => isRequest(one) && canSend(one))) return undefined
  const statusesOf = ({ label, answers }: RaceOutcome): Statuses => ({
    label,
    statuses: answers.map((answer) => answer?.status ?? 0),
  })
  const race: Race = {
    summary,
    origins: originsOf(finding),
    setUp,
    leftOut: script.setUp.filter((_, n) => setUp[n] === null).map(({ route }) => route),
    requests: script.requests,
    reads: script.reads.filter(canSend),
    outcome: statusesOf(outcome),
    serial: serial.map(statusesOf),
    breaks: breaks?.route ?? null,
    dies: death !== undefined,
    differences: differencesOf(finding),
    leak: leak !== undefined && isTelling(leak, finding) ? leak : null,
    secrets: secretsIn([...script.setUp, ...script.requests, ...script.reads]).filter(
      ({ placeholder }) => variables !== undefined || !placeholder.startsWith('$'),
    ),
    pool: pool ?? null,
  }
  // Text of the service occurs only within this JSON, which is also valid JavaScript.
  const data = JSON.stringify(race, null, 2).split('\n').map(escapeUnprintable).join('\n')
  const constants = `const race = ${data}\n\nconst LINK = ${String(LINK)}\nconst ORIGIN = ${String(ORIGIN)}\n`
  return RACE_PROGRAM.replace(TYPES, '').replace(CONSTANTS, () => `\n${constants}`)
}

function secretsIn(requests: readonly LinkedRequest[]): Race['secrets'] {
  const uses = new Map<string, string>()
  for (const request of requests) {
    const text = JSON.stringify(request)
    for (const { 1: placeholder, index } of text.matchAll(PLACEHOLDER)) {
      const name = /([\w-]+)\\?"?(?:[=:/]\\?"?(?:\w+ )?|(?:\\r\\n)+)$/.exec(
        text.slice(0, index).slice(-80),
      )?.[1]
      if (!uses.has(placeholder)) uses.set(placeholder, `${name ?? 'a value'} in ${request.route}`)
    }
  }
  return [...uses].map(([placeholder, use]) => ({ placeholder, use }))
}

/** Returns whether a script can recognise a leak by its value. Ids are different in another instance. */
function isTelling({ by, value }: NonNullable<Race['leak']>, { outcome, serial }: RaceFinding): boolean {
  const has = ({ answers }: RaceOutcome): boolean => answers[by]?.text.includes(value) === true
  return has(outcome) && !serial.some(has) && identifiersIn(value).length === 0
}

/** Returns sentences about the data that shows the race. */
function differencesOf(finding: RaceFinding): string[] {
  let table = ''
  return compared(finding).lines.flatMap(({ kind, name, cells: [own, correct], differs }) => {
    if (kind === 'row') table = name
    if (!differs || kind === 'answer' || own === '') return []
    if (kind === 'field') return [`${table}, field ${name}: ${own}, but should be ${correct}`]
    if (!/^\w/.test(own)) return [`${table}: a row is not ${correct}, but should be`]
    return [`${table}: a row is ${own}, but should ${/^\w/.test(correct) ? `be ${correct}` : 'not be'}`]
  })
}
