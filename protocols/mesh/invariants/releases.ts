import type { Check, MessageView, NodeId } from 'seedbed'
import { type PipelineCommand, type ProgramRequest, releases } from '../releases.js'
import type { Query } from '../schema.js'
import { checkOfRequests, serversOf } from './messages.js'
import { conformance } from '../../common/kinds.js'

/** Checks that the programs of all releases work with the schema: the database refuses none of their queries. @public */
export const schemaFitsPrograms: Check = {
  name: 'schema-fits-programs',
  kind: 'guarantee',
  monitor: () => ({
    sent({ from, to, kind, error }: MessageView) {
      if (kind !== 'reply' || from !== 'database' || error === undefined) return undefined
      return `the database refused a query of ${to}: ${error}`
    },
  }),
}

/** A query without an answer. */
interface OpenQuery {
  readonly release: number
  readonly at: number
}

/**
 * Makes a check that a program confirms a release only when the queries of the previous one have ended. From then on it uses the columns of
 * that release, also after a crash.
 *
 * @param timeout - the timeout of a query, ms
 * @internal
 */
export const programsKeepTheirRelease = (timeout: number): Check => ({
  name: 'programs-keep-their-release',
  kind: 'conformance',
  monitor(run) {
    const programs = serversOf(run, 'web')
    /** By program: the release that it has confirmed, and those that it has received since. */
    const allowed = new Map(programs.map((program) => [program, [0]]))
    const open = new Map(programs.map((program) => [program, new Map<unknown, OpenQuery>()]))
    const requests = checkOfRequests<ProgramRequest | Query>('requests', () => ({
      arrives: (request, { to }) => void ('release' in request && allowed.get(to)!.push(request.release)),
      asks(query, { from, call }) {
        if ('f' in query || (query.type !== 'select' && query.type !== 'upsert')) return undefined
        const used = query.type === 'select' ? query.column : Object.keys(query.row).join(' and ')
        const release = allowed.get(from)!.findLast((one) => {
          const { reads, writes } = releases[one]
          return used === (query.type === 'select' ? reads : writes.join(' and '))
        })
        if (release === undefined)
          return `${from} sent ${query.type} with ${used}, although it runs release ${allowed.get(from)![0] + 1}`
        return void open.get(from)!.set(call, { release, at: run.now() })
      },
      answers(request, _answer, program) {
        if (!('release' in request)) return undefined
        allowed.set(program, [request.release])
        const old = [...open.get(program)!.values()].find(
          ({ release, at }) => release !== request.release && run.now() - at < timeout,
        )
        return (
          old &&
          `${program} confirmed release ${request.release + 1} while a query of release ${old.release + 1} was under way`
        )
      },
    })).monitor(run)
    return {
      ...requests,
      received(message) {
        if (message.kind === 'reply') open.get(message.to)?.delete(message.call)
        return requests.received!(message)
      },
    }
  },
})

/**
 * Makes a check of the pipeline. A release starts after its migrations, and those after all programs have confirmed the release before. A rollback
 * goes back by one release. In the end, all programs run the release that users want.
 *
 * @param within - the longest time after the faults, ms
 * @internal
 */
export const releasesGoStepByStep = (within: number): Check =>
  conformance(
    checkOfRequests<ProgramRequest | Query | PipelineCommand>(
      'releases-go-step-by-step',
      (run) => {
        const running = new Map<NodeId, number>(serversOf(run, 'web').map((program) => [program, 0]))
        const migrated = new Set<string>()
        /** The releases that users may want. There are several if a crash has lost the answer to a command. */
        let wanted = [0]
        let beforeCommand = wanted
        let newest = 0
        const lacks = (least: number, most: number): string | undefined => {
          const found = [...running].find(([, release]) => release < least || release > most)
          return found && `${found[0]} runs release ${found[1] + 1}`
        }
        const after = (type: string): number[] =>
          beforeCommand.map((one) => one + (type === 'deploy' ? 1 : -1))
        const early = (release: number): string | undefined => {
          if (!wanted.includes(release)) return `users want release ${wanted[0] + 1}`
          wanted = [release]
          newest = Math.max(newest, release)
          if (release < newest - 1) return `the schema is that of release ${newest + 1}`
          return lacks(newest - 1, newest)
        }
        return {
          arrives(request, { to }) {
            if (to !== 'pipeline' || 'f' in request) return undefined
            beforeCommand = wanted
            wanted = [...wanted, ...after(request.type)]
            return undefined
          },
          answers(request, answer, server) {
            if ('f' in request) {
              if (request.f === 'run') running.set(server, request.release)
            } else if (server === 'database') migrated.add(JSON.stringify(request))
            else wanted = answer === true ? after(request.type) : beforeCommand
            return undefined
          },
          asks(request, { from, to }) {
            // `schema-fits-programs` finds a column that is dropped too early.
            if (from !== 'pipeline' || (!('f' in request) && request.type === 'drop-column')) return undefined
            const text = JSON.stringify(request)
            const release =
              'release' in request
                ? request.release
                : releases.findIndex(({ migrations }) =>
                    migrations.some((one) => JSON.stringify(one) === text),
                  )
            const missing = releases[release]?.migrations.find((one) => !migrated.has(JSON.stringify(one)))
            const wrong = early(release) ?? (to !== 'database' && missing && `${missing.type} is missing`)
            return wrong
              ? `${from} sent ${to} a request for release ${release + 1}, although ${wrong}`
              : undefined
          },
          unsettled: () =>
            wanted.every((one) => lacks(one, one))
              ? `${lacks(wanted[0], wanted[0])}, and not ${wanted[0] + 1}`
              : undefined,
        }
      },
      within,
    ),
  )
