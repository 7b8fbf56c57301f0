import { basename } from 'node:path'
import { InputError } from '../../../engine/input/index.js'
import type { Scenario } from '../../../runs/scenario/index.js'
import { type HttpRequest, isFlow, isReading, textOf } from '../../requests/index.js'
import type { RacesOptions } from '../options.js'
import { errorSentence, lackedTable } from '../remedies.js'
import { untested } from '../report/parts.js'
import { shareOf } from '../routes.js'
import { RaceRunner } from '../runner.js'
import { lastOf } from '../survey.js'
import { isEdit } from '../trials/edits.js'
import { ask, isSuccess } from '../trials/http.js'
import type { Service } from '../trials/service.js'
import { isWriter, type Visit, type Walk } from '../walk.js'
import { blocksIn, flowText, orGuess } from './text.js'

/** The requests of a service, and what it has done for them. */
export interface FoundFlow extends Pick<Service, 'unknownHosts' | 'calledPorts' | 'databases'> {
  readonly file: string
  /** Its text before and after the search, and whether it has new requests. */
  readonly before: string | undefined
  readonly text: string
  readonly isLonger: boolean
  readonly successes: readonly HttpRequest[]
  /** The number of writing routes, and those that have changed a database, after a login if there is one. */
  readonly writing: number
  readonly written: readonly string[]
  /** Whether a request has succeeded with a statement. */
  readonly hasRead: boolean
  /** The routes that were not tested, each with the line of its request. The first is most likely the cause of the others. */
  readonly untested: readonly (ReturnType<typeof untested>[number] & {
    line: number | undefined
    status: number
  })[]
  /** The first error during the start, the unset variables behind errors, and whether a table was missing. */
  readonly startError: string | undefined
  readonly unset: readonly string[]
  readonly lacksTable: boolean
  readonly notes: readonly string[]
}

interface FlowOptions extends Pick<RacesOptions, 'folder' | 'onProgress'> {
  /** Default: the flow of the scenario. */
  readonly file?: string
  /** Is called in the simulation for some requests that need a login. `send` repeats one with a bearer token, and returns the status. */
  readonly probe?: (send: (token: string) => Promise<number>) => Promise<void>
}

/** Sends the flow of a scenario, searches for the requests that it lacks, and returns its new text. It writes no file. @internal */
export async function findFlow(
  scenario: Scenario,
  { file: given, probe, ...options }: FlowOptions,
): Promise<FoundFlow> {
  const runner = new RaceRunner(scenario, options, { file: given })
  const before = isFlow(runner.flow) ? textOf(runner.flow) : undefined
  let seen:
    | (Pick<FoundFlow, 'unknownHosts' | 'calledPorts' | 'databases' | 'startError'> & {
        walk: Walk
        root: string
      })
    | undefined
  const searched = await runner.search(0, {
    ...{ onProgress: options.onProgress ?? String, isAborted: () => false, handsOver: () => true },
    async afterWalk(walk, service) {
      const denied = walk.visits.filter(
        ({ answer, statements }) => [401, 403].includes(answer.status) && statements.length === 0,
      )
      for (const { request } of [...new Map(denied.map((one) => [one.request.route, one])).values()].slice(
        0,
        3,
      ))
        await probe?.(
          async (token) =>
            (await ask({ ...request, headers: { ...request.headers, authorization: `Bearer ${token}` } }))
              .status,
        )
      const { unknownHosts, calledPorts, databases, startError } = service
      seen = {
        walk,
        root: `${service.origins[0]}/`,
        unknownHosts,
        calledPorts,
        databases,
        startError: startError && errorSentence(startError),
      }
    },
  })
  if (seen === undefined) throw new InputError('', `the service does not run: ${searched.notes.at(-1)}`)
  const [{ walk, root, ...facts }, { routes, logins, sources }, file] = [seen, searched.survey, runner.flow]
  const text = orGuess(root, flowText(walk, routes, sources, before))
  const writing = shareOf(routes, [searched], {}).notRaced.map(({ route }) => route)
  const writers = walk.visits.filter(
    (visit) =>
      isWriter(visit) &&
      searched.survey.writers
        .get(visit.request.route)!
        .some((table) => facts.databases.includes(table.split('/')[0])),
  )
  const successes = walk.visits.filter(({ answer }) => isSuccess(answer))
  const open = routes.filter(
    ({ route }) => !walk.visits.some((one) => isWriter(one) && one.request.route === route),
  )
  const failures = open.flatMap(({ route }) => lastOf(walk.visits, route) ?? [])
  const isLockedOut =
    failures.some(({ request, answer }) => answer.status === 401 && writing.includes(request.route)) &&
    logins.size > 0 &&
    !writers.some(({ request }) => request.user ?? request.headers.authorization)
  const rankOf = (route: string): number => {
    const first = walk.visits.find(
      ({ request, isUndone }: Visit) => request.route === route && (!isUndone || request.body !== undefined),
    )
    return first === undefined
      ? 2e6
      : first.n + (isReading(first.request) || isSuccess(first.answer) ? 1e6 : 0)
  }
  return {
    ...{
      ...facts,
      file,
      before,
      text,
      isLonger: blocksIn(text).some((one) => one.isActive && !before?.includes(one.text.trim())),
      writing: writing.length,
      successes: successes.filter(({ request }) => !isEdit(request)).map(({ request }) => request),
    },
    written: isLockedOut
      ? []
      : writing.filter((route) => writers.some(({ request }) => request.route === route)),
    hasRead: successes.some(({ statements }) => statements.length > 0),
    untested: untested({ routes: open })
      .map((one) => ({
        ...one,
        line: blocksIn(text).findLast(({ route }) => route === one.route)?.line,
        status: lastOf(walk.visits, one.route)?.answer.status ?? 0,
      }))
      .sort((a, b) => rankOf(a.route) - rankOf(b.route)),
    unset: [...new Set(failures.flatMap((visit) => visit.unset))],
    lacksTable: open.some(({ reason = '' }) => lackedTable(reason) !== undefined),
    notes: [
      ...sources.flatMap(({ notes }) => notes),
      ...searched.notes.filter((note) => !open.some(({ route }) => note.includes(` ${route} is refused`))),
      ...(/^EDIT /m.test(text)
        ? ['only races applies the EDIT steps of the flow; for faults, seed such rows']
        : []),
      ...(given || runner.flowOfClients
        ? []
        : [`for faults, give the scenario clients: visitorsOf('./${basename(file)}') of seedbed/races`]),
    ],
  }
}
