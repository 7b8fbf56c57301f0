/** Starts a project and sends its requests, and changes its scenario until nothing that was observed can be repaired. */
import { scenario } from 'seedbed'
import type { InputError } from '../../../engine/input/index.js'
import { isInputError } from '../../../tools/files/bad-input.js'
import {
  afterFailedStep,
  IssuerSearch,
  type Project,
  serversOf,
  type Survey,
  survey,
  type System,
  type Trial,
  unvisited,
  type Visits,
  WebCalls,
  withAddresses,
  withMailHosts,
  withMissingVariables,
  withOtherStart,
  withSqlInstead,
} from '../../init/index.js'
import type { FoundFlow } from '../../races/flow/find-flow.js'
import { DURATION } from '../node/run-programs.js'
import { flowOf } from './verdict.js'

/** A scenario before it is written. */
export interface Draft extends System, Visits {
  readonly lacksTable?: boolean
  /** The message of an error that keeps it from running. */
  readonly error?: string
  readonly found?: FoundFlow | undefined
}

/** Returns `GET /` at the port that the variables of each program name. */
export function guessedVisits({ programs }: System): Visits {
  const requests = Object.entries(programs).map(([name, { env = {} }]) => {
    const port = [env.PORT, env.APP_PORT, env.HTTP_PORT, env.SERVER_PORT].find((one) =>
      /^\d{1,5}$/.test(one ?? ''),
    )
    return { url: `http://${name}:${port ?? 3000}/` }
  })
  return { requests, atLocalhost: true, duration: DURATION, notes: [] }
}

const started = (project: Project): Promise<Survey> =>
  survey(Object.keys(project.programs), serversOf(project, true), true)

const sent = (
  project: Project,
  file: string,
  probe?: IssuerSearch['probe'],
): Promise<FoundFlow | undefined> =>
  flowOf(scenario({ name: project.name, servers: serversOf(project, true), duration: 1, checks: [] }), {
    file,
    probe,
  })

/**
 * Set-up steps that fail are left out, because the programs may work without them.
 *
 * @param flow - the file of the flow, which may exist
 * @param trial - the issuer that has been added to the project; null once that question is settled
 */
export async function tried(project: Project, flow: string, trial?: Trial | null): Promise<Draft> {
  const again = (changed: Project): Promise<Draft> => tried(changed, flow, trial)
  const calls = new WebCalls()
  const issuer = new IssuerSearch(calls, trial ?? undefined)
  let start: Survey
  try {
    start = await calls.during(() => started(project))
  } catch (error) {
    return (
      (await triedAfter(error as InputError, project, again)) ?? {
        ...guessedVisits(project),
        ...issuer.end(project),
        error: (error as InputError).message,
      }
    )
  }
  const changed = await afterStart(project, start)
  if (changed !== undefined) return again(changed)
  const listens = [...start.ports.values()].flat().length > 0
  const found = listens ? await calls.during(() => sent(project, flow, issuer.probe)) : undefined
  const draft = draftOf(project, start, found)
  if (draft.lacksTable && project.withSql !== undefined) {
    const other = await again(withSqlInstead(project))
    if (other.lacksTable === false) return other
  }
  if (trial) return tried(issuer.isInVain ? trial.before : issuer.end(project), flow, null)
  const withIssuer = trial === undefined ? issuer.begin(project) : undefined
  if (withIssuer !== undefined) return tried(withIssuer[0], flow, withIssuer[1])
  const repaired = await afterRequests(project, flow, found ?? { ...start, unset: [] }, calls)
  return repaired === undefined ? draft : again(repaired)
}

/** Returns the project with a repair of its start; undefined if none is needed or known. */
async function afterStart(project: Project, start: Survey): Promise<Project | undefined> {
  for (const other of withAddresses(project, start.contacted)) {
    const { contacted } = await started(other).catch(() => start)
    if (contacted.size > start.contacted.size) return other
  }
  return (
    withMissingVariables(project, start.complaints) ??
    withOtherStart(project, start) ??
    withForwards(project, start)
  )
}

/** Returns the project with the variables or the mail servers that its requests have lacked. */
async function afterRequests(
  project: Project,
  flow: string,
  { unset, unknownHosts }: Pick<FoundFlow, 'unset'> & Pick<Survey, 'unknownHosts'>,
  calls: WebCalls,
): Promise<Project | undefined> {
  const hosts = [...new Set(unknownHosts)].filter(
    (host) => !calls.all.some(({ url }) => url.hostname === host),
  )
  const complaints = new Map(Object.keys(project.programs).map((name) => [name, unset.join(' ')]))
  return (
    withMissingVariables(project, complaints) ??
    withMailHosts(
      project,
      hosts,
      async (trial) => ((await sent(trial, flow)) ?? (await started(trial))).calledPorts,
    )
  )
}

/** Tries a project again after a failed set-up step. Returns undefined for other invalid input, and throws any other error. */
async function triedAfter(
  error: InputError,
  project: Project,
  again: (changed: Project) => Promise<Draft>,
): Promise<Draft | undefined> {
  if (!isInputError(error)) throw error as Error
  const shorter = afterFailedStep(project, error)
  if (shorter === undefined) return undefined
  // A variable that the error names gets a value that fits its name instead.
  for (const other of shorter.hints === project.hints ? withAddresses(project, new Set()).slice(0, 2) : []) {
    const isFurther = await started(other).then(Boolean, ({ field }: InputError) => field > error.field)
    if (isFurther) return again(other)
  }
  const draft = await again(shorter)
  if (draft.error === undefined || shorter.withSql === project.withSql) return draft
  const notes = [...project.notes, `the SQL migrations are not used: ${draft.error}`]
  return again({ ...project, withSql: undefined, notes })
}

function draftOf(project: Project, start: Survey, found: FoundFlow | undefined): Draft {
  const { ports, allPorts, atLocalhost, readyAt, hasFailed } = start
  const isDown = hasFailed && [...allPorts.values()].every(({ size }) => size === 0)
  const roots = [...ports].flatMap(([name, at]) => at.map((port) => ({ url: `http://${name}:${port}/` })))
  const requests = isDown ? guessedVisits(project).requests : roots
  const unset = [...project.hints].flatMap(([name, { unset: names }]) =>
    hasFailed && names.length > 0
      ? `${name} may need variables in \`env\`: ${names.slice(0, 12).join(', ')}`
      : [],
  )
  const idle =
    requests.length === 0
      ? ['no program listens at an HTTP port, so there are no visitors: add `clients` that use the service']
      : []
  // Such a program relies on its supervisor, for example to wait for another one.
  const restarted = start.restarted.map(
    (name) => [name, { ...project.programs[name], mayExit: true }] as const,
  )
  return {
    ...project,
    programs: { ...project.programs, ...Object.fromEntries(restarted) },
    requests,
    found,
    lacksTable: start.lacksTable || found?.lacksTable === true,
    atLocalhost: atLocalhost || hasFailed,
    duration: DURATION + Math.floor(readyAt / 1000),
    notes: [...project.notes, ...unset, ...idle, ...unvisited(start)],
  }
}

/** Lets programs reach each other at the addresses of `localhost` that their code or variables contain. Returns undefined if nothing changes. */
function withForwards(project: Project, { allPorts }: Survey): Project | undefined {
  const changed = Object.entries(project.programs).flatMap(([name, program]) => {
    const forward = { ...(program.forward ?? project.forward) }
    const texts = [...project.hints.get(name)!.sources.code.values(), ...Object.values(program.env ?? {})]
    const added = [...allPorts]
      .flatMap(([other, ports]) => [...ports].map((port) => [port, other] as const))
      .filter(([port]) => !(port in forward) && allPorts.get(name)?.has(port) !== true)
      .filter(([port]) =>
        texts.some((text) => text.includes(`localhost:${port}`) || text.includes(`127.0.0.1:${port}`)),
      )
    return added.length === 0
      ? []
      : [[name, { ...program, forward: { ...forward, ...Object.fromEntries(added) } }] as const]
  })
  return changed.length === 0
    ? undefined
    : { ...project, programs: { ...project.programs, ...Object.fromEntries(changed) } }
}
