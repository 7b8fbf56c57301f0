/** Sends a saved flow before the other sources, which then search only for what it lacks. */
import {
  asOther,
  FlowPass,
  type FlowStep,
  isFlow,
  isShared,
  loginsOf,
  nameOf,
  OF_ISSUER,
  readFlow,
  type RequestOptions,
  type Session,
  type ServiceContext,
  type Source,
  sourcesOf,
  textOf,
  valueIn,
} from '../../requests/index.js'
import { effectsOf } from '../links.js'
import { isEdit, tableUrl } from '../trials/edits.js'
import { isSuccess } from '../trials/http.js'
import { blocksIn } from './text.js'

/**
 * Returns the sources of a search: a flow among the named files, or else that of the scenario, and then the others.
 *
 * @throws InputError when there is none, or one is invalid
 */
export async function sourcesWith(
  own: string,
  options: RequestOptions,
  site: ServiceContext,
): Promise<Source[]> {
  const named = [options.requests ?? []].flat()
  // These options ask for other requests than the saved ones.
  const isReplaced = options.values !== undefined || options.url !== undefined
  const file = (named.length > 0 || isReplaced ? named : [own]).find(isFlow)
  if (file === undefined) return sourcesOf(options, { flow: isFlow(own) ? 'saved' : undefined, ...site })
  readFlow(file)
  const requests = named.filter((one) => one !== file)
  const others =
    named.length === 1 ? [] : await sourcesOf({ ...options, requests }, { flow: 'saved', ...site })
  const name = nameOf(file)
  const text = textOf(file)
  const steps = readFlow(
    file,
    others.flatMap(({ routes }) => routes),
  ).filter(({ marks }) => !marks.has('guess'))
  const routes = [...new Set(steps.filter((step) => !isEdit(step)).map(({ operation }) => operation.route))]
  const commented = blocksIn(text).filter(
    ({ isActive, route }) => !isActive && route !== '' && !routes.includes(route),
  )
  const countOf = (all: readonly string[]): number =>
    all.filter((route) => !/^(GET|query) /.test(route)).length
  const unsent = new Map(
    commented.map(({ route, line, why }) => [route, `commented out in ${name}:${line}${why}`]),
  )
  // With so few requests the search would be undecided, and an edit may have removed the cause.
  const triesAgain =
    site.flow === 'saving' ||
    options.headers !== undefined ||
    countOf([...unsent.keys()]) >= countOf(routes) - 2
  const settled = [...(text.match(/(?<=^# @from )\w+/gm) ?? []), ...(triesAgain ? [] : unsent.keys())]
  const headers = Object.fromEntries(
    Object.entries(options.headers ?? {}).map(([key, value]) => [key.toLowerCase(), value]),
  )
  const play = async (session: Session): Promise<void> => {
    const pass = new FlowPass({ ...options, headers })
    for (const one of settled) loginsOf(session).settled.add(one)
    for (const step of steps) await send(step, pass, session)
  }
  return [
    { name, routes: routes.filter((route) => !route.endsWith(OF_ISSUER)), unsent, notes: [], play },
    ...others,
  ]
}

async function send(step: FlowStep, pass: FlowPass, session: Session): Promise<void> {
  const { name, marks, unique, place, role } = step
  const built = pass.build(step)
  if (typeof built === 'string') return session.note(`${place}: not sent, because ${built} has no value`)
  const { user } = built
  const request = isEdit(step)
    ? { ...built.request, url: tableUrl(step.target.slice(1)), headers: {} }
    : built.request
  const other = [...pass.users.values()].find((one) => one !== user && one.isLoggedIn)
  const variants = [
    ...(other && user.isLoggedIn && isShared(role) ? [asOther(request, user, other)] : []),
    ...(unique.length > 0
      ? [(pass.build(step, new Map(unique.map((word) => [word, name]))) as typeof built).request]
      : []),
  ]
  const answer = await session.send(request, {
    step: name,
    isUndone: marks.has('undo'),
    isWritten: !marks.has('unique'),
    variants,
  })
  const { changes } = session.inside.last
  pass.receive(step, built, answer, (part, at) =>
    valueIn({ ...answer, effects: effectsOf({ changes }) }, part, at),
  )
  if (isSuccess(answer)) loginsOf(session).settled.add(request.route)
  else if (!marks.has('refused'))
    session.note(`${place}: ${request.route} is refused with ${answer.status} ${answer.text.slice(0, 200)}`)
  if (isSuccess(answer) && !marks.has('undo'))
    loginsOf(session).done.push({ ...built, unique, answer, changes })
}
