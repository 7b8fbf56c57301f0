/** Finds the routes of a program whose table of routes cannot be read, such as one without a framework. */
import type { Session } from '../source.js'
import { MAINTENANCE } from '../words/routes.js'
import { fieldsReadIn } from './inputs.js'
import { type Observed, operationOf } from './observe.js'

const NOTE = 'the routes are guessed from paths in the code: add the missing ones to the flow'
const MAX_PATHS = 100
const PATH = /(?<=['"`](?:[A-Z]+ )?)(?:\/[\w:{}-]+)+(?=['"`])/g

/** Adds the paths in the code that answer otherwise than an unknown path. A POST must also differ from a GET, and other writes from an unknown method. */
export async function withGuesses(
  seen: Observed,
  session: Session,
  code?: readonly string[],
): Promise<Observed> {
  if (code === undefined) return seen
  const operations = [...seen.operations]
  const paths = [...new Set(code.flatMap((text) => text.match(PATH) ?? []))].slice(0, MAX_PATHS)
  for (const origin of operations.length + seen.endpoints.length === 0 ? session.origins : []) {
    const inputs = new Map([['body', { required: [...new Set(code.flatMap(fieldsReadIn))].slice(0, 12) }]])
    const ask = async (method: string, path: string): Promise<string> => {
      const json = method !== 'GET' && { body: '{}', headers: { 'content-type': 'application/json' } }
      const request = { route: path, method, url: origin + path, headers: {}, ...json }
      const { status, text } = await session.send(request)
      return `${status} ${text.replaceAll(path, '').replaceAll(method, '').replace(/\d+/g, '')}`
    }
    const unknown = [await ask('GET', '/seedbed-none'), await ask('POST', '/seedbed-none')]
    for (const path of ['/', ...paths.filter((one) => !MAINTENANCE.test(one))]) {
      const got = await ask('GET', path)
      const posted = await ask('POST', path)
      const exists = (answer: string): boolean =>
        (path === '/' || !unknown.includes(answer)) && !/^40[45]/.test(answer)
      if (exists(got)) operations.push(operationOf('GET', path, origin, inputs))
      if (exists(posted) && posted !== got) operations.push(operationOf('POST', path, origin, inputs))
      const other = await ask('PROPFIND', path)
      for (const method of ['PUT', 'PATCH', 'DELETE']) {
        const answer = await ask(method, path)
        if (exists(answer) && answer !== other) operations.push(operationOf(method, path, origin, inputs))
      }
    }
  }
  const isGuessed = operations.length > seen.operations.length
  return { ...seen, operations, notes: isGuessed ? [...seen.notes, NOTE] : seen.notes }
}
