import type { Check, MessageView } from '../../checks/check/index.js'
import type { VisitorRequest } from '../../hosting/programs/visitors.js'
import { isSegment } from '../../hosting/machine/tcp/segment.js'
import { drawPlan, run } from '../../runs/run/index.js'
import { clientIds, type Parameters, type Scenario } from '../../runs/scenario/index.js'
import { readHttp } from '../../engine/trace/http-format.js'
import { jsonIn, when } from '../requests/index.js'

/** The largest number of operations that run in order to see their requests. */
const MAX_OPERATIONS = 50
/** Matches the headers that a client adds by itself. */
const AUTOMATIC = /^(host|connection|content-length|accept-(encoding|language)|sec-fetch-.*|user-agent)$/

/** Returns the HTTP requests that the clients of a scenario send, in the form of those of `visitors`. Other clients than visitors run once for this. */
export async function requestsOfClients(scenario: Scenario, parameters: Parameters): Promise<unknown[]> {
  const parts = scenario.options(parameters)
  const { operations } = drawPlan({ ...parts, faults: [] }, 0)
  const inputs = operations.map(({ input }) => input)
  if (inputs.every((input) => 'url' in Object(input))) return inputs
  const clients = clientIds(parts)
  const connections = new Map<string, string[]>()
  const recorder: Check = {
    name: 'requests-of-clients',
    monitor: () => ({
      sent({ from, body }: MessageView) {
        if (!clients.includes(from) || !isSegment(body) || body.type !== 'tcp data') return undefined
        const segments = connections.get(body.id) ?? []
        segments[body.n] = body.data!
        return void connections.set(body.id, segments)
      },
    }),
  }
  const recording: Scenario = {
    ...scenario,
    options: (given) => ({ ...scenario.options(given), checks: [recorder], sometimes: [] }),
  }
  const plan = { faults: [], operations: operations.slice(0, MAX_OPERATIONS) }
  await run(recording, { seed: 0, parameters, plan, quiet: true })
  return [...connections.values()].flatMap((segments) => {
    const bytes = segments.join('')
    return readHttp(bytes, true).flatMap(({ from, to }) => requestIn(bytes.slice(from, to)) ?? [])
  })
}

/** Returns undefined for another protocol, and for a body that is not JSON. */
function requestIn(bytes: string): VisitorRequest | undefined {
  const [, method, path, head, text] = /^([A-Z]+) (\/\S*) HTTP\/1\.1\r\n(.*?)\r\n\r\n(.*)$/s.exec(bytes) ?? []
  if (method === undefined) return undefined
  const all = [...head.matchAll(/^([^:]+): *(.*)/gm)].map(([, name, value]) => [
    name.trim().toLowerCase(),
    value,
  ])
  const host = all.find(([name]) => name === 'host')?.[1]
  const headers = Object.fromEntries(all.filter(([name]) => !AUTOMATIC.test(name))) as Record<string, string>
  const body = jsonIn(Buffer.from(text, 'latin1').toString())
  return when(text === '' || body !== undefined, { method, url: `http://${host}${path}`, headers, body })
}
