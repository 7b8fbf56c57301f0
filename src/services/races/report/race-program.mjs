// Written by `seedbed races`. Tries a race against a running instance of the service:
//
//   node THIS-FILE http://localhost:3000
//
// It WRITES DATA, so use an instance whose data you can lose.
// Exit codes: 0 the race did not occur, 1 it occurred, 2 wrong usage or no connection, 3 the answers cannot tell.
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import tls from 'node:tls'
import {
  effectiveStatus,
  isCall,
  mapRequest,
  redirectedStatus,
  valueIn,
  withSecrets,
  withValues,
} from '../../requests/index.js'
import { LINK } from '../links.js'
import { ORIGIN } from './parts.js'

/** @typedef {import('../result.js').LinkedRequest} Request */
/** @typedef {{ status: number, httpStatus?: number, headers: http.IncomingHttpHeaders, text: string }} Answer */
/** @typedef {readonly number[]} Statuses */
/** @type {import('./script.js').Race} */
const race = JSON.parse('raceScript puts the finding here')

/** The time by which B follows A in each attempt, ms. */
const OFFSETS = [0, 0, 0, 1, -1, 2, -2, 0, 4, -4, 8, -8, 0, 16, -16, 32, -32, 64, -64, 0]
const TIMEOUT = 15000

function say(text = '') {
  /** @type {(character: string) => string} */
  const escaped = (character) => '\\u' + character.charCodeAt(0).toString(16).padStart(4, '0')
  console.log(text.replace(/[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu, escaped))
}

/** @type {(code: number, ...lines: string[]) => never} */
function end(code, ...lines) {
  for (const line of ['', ...lines]) say(line)
  process.exit(code)
}

const given = process.argv.slice(2)
if (given.length !== race.origins.length || !given.every((text) => ORIGIN.test(text) && URL.canParse(text)))
  end(
    2,
    'Give the address of your instance of ' +
      race.origins.join(', then of ') +
      ', such as http://localhost:3000.',
    'This script writes data there.',
  )
const addresses = given.map((text) => new URL(text))

/** Returns the given address for a request. No request goes anywhere else. */
/** @type {(request: Request) => URL} */
const addressOf = ({ url }) => addresses[Math.max(0, race.origins.indexOf(ORIGIN.exec(url)?.[0] ?? ''))]

/** @type {(address: URL) => Promise<net.Socket>} */
async function connect({ protocol, hostname, port }) {
  const host = hostname.replace(/^\[|\]$/g, '')
  const isSecure = protocol === 'https:'
  const socket = isSecure
    ? tls.connect({ host, port: Number(port) || 443 })
    : net.connect({ host, port: Number(port) || 80 })
  socket.setTimeout(TIMEOUT, () => socket.destroy(new Error('timeout')))
  await once(socket, isSecure ? 'secureConnect' : 'connect')
  return socket.setNoDelay().on('error', () => {})
}

/** Returns the name of the variable that has the value for a placeholder. */
/** @type {(placeholder: string) => string} */
const variableOf = (placeholder) =>
  placeholder.startsWith('recorded')
    ? placeholder.toUpperCase().replaceAll('-', '_')
    : placeholder.slice(2, -1).replace(/\W/g, '_')
const unset = race.secrets.filter(({ placeholder }) => process.env[variableOf(placeholder)] === undefined)
if (unset.length > 0)
  end(
    2,
    'This script contains no secrets. Set these variables:',
    ...unset.map(({ placeholder, use }) => '  ' + variableOf(placeholder) + ': ' + use),
  )

for (const request of [...race.setUp, ...race.requests, ...race.reads].filter((one) => one !== null))
  Object.assign(
    request,
    mapRequest(request, (text) =>
      withValues(text, (name) => process.env[variableOf(name)]).replace(/\$\{[^{}]*\}/g, (one) =>
        race.secrets.some(({ placeholder }) => placeholder === one)
          ? String(process.env[variableOf(one)])
          : one.replace('|literal', ''),
      ),
    ),
  )

/** Opens a connection, and returns a function that sends the request over it. Status 0 means no answer. */
/** @type {(request: Request) => Promise<() => Promise<Answer>>} */
async function prepare(linked) {
  const request = withSecrets(linked, (name) => process.env[variableOf(name)] ?? name)
  const address = addressOf(request)
  const socket = await connect(address).catch(() => undefined)
  const target = request.url
    .replace(ORIGIN, '')
    .replace(/[^!-~]+/g, (text) => encodeURI(Buffer.from(text).toString()))
  const body =
    request.body === undefined ? undefined : Buffer.from(request.body, request.isBinary ? 'latin1' : 'utf8')
  // A service may compare these headers with its own address.
  const own = ORIGIN.exec(request.url)?.[0] ?? address.origin
  const moved = Object.entries(request.headers)
    .filter(([name]) => name === 'origin' || name === 'referer')
    .map(([name, value]) => [name, value.replace(own, address.origin)])
  const headers = {
    ...request.headers,
    ...Object.fromEntries(moved),
    host: address.host,
    'content-length': body?.length ?? 0,
  }
  const path = address.pathname.replace(/\/$/, '') + (target.startsWith('/') ? target : '/' + target)
  return async () => {
    try {
      if (socket === undefined) throw new Error('no connection')
      const sent = http.request({ method: request.method, path, headers, createConnection: () => socket })
      /** @type {http.IncomingMessage} */
      const response = (await once(sent.on('error', () => {}).end(body), 'response'))[0]
      const text = (await buffer(response)).toString()
      const { statusCode: httpStatus = 0 } = response
      return {
        status: redirectedStatus(
          request,
          effectiveStatus(request.route, httpStatus, text),
          response.headers.location,
        ),
        httpStatus,
        headers: response.headers,
        text,
      }
    } catch (error) {
      return { status: 0, headers: {}, text: error instanceof Error ? error.message : String(error) }
    } finally {
      socket?.destroy()
    }
  }
}

/** @type {(request: Request) => Promise<Answer>} */
const send = async (request) => (await prepare(request))()
/** @type {(answer: Answer) => boolean} */
const isSuccess = ({ status }) => status > 0 && status < 400
/** @type {(request: Request | null, answer: Answer) => string} */
const shown = (request, { httpStatus, text }) =>
  request?.route + ' → ' + (httpStatus || 'no answer:') + ' ' + text.replace(/\s+/g, ' ').slice(0, 400)

class SetUpError extends Error {}

/** Puts values of earlier answers, such as ids and tokens, into a request. */
/** @type {(request: Request, answers: (Answer | null)[]) => Request} */
function filled(request, answers) {
  return mapRequest(request, (text) =>
    text.replace(LINK, (_, n, part, place, encoding) => {
      const answer = answers[Number(n)]
      const value = answer && valueIn(answer, String(part), String(place))
      if (value === undefined)
        throw new SetUpError(
          answer
            ? shown(race.setUp[Number(n)], answer) + ' (' + place + ' is missing)'
            : place + ' is missing',
        )
      const written = typeof value === 'string' ? value : JSON.stringify(value)
      return encoding === undefined ? written : encodeURIComponent(written)
    }),
  )
}

/** Returns the addresses and names that the requests introduce. Those that first occur in a login exist already. */
function introducedNames() {
  /** @type {Map<string, boolean>} */
  const isNew = new Map()
  const fields =
    /["(, {](?:\w*(?:e-?mail|name)|login|title|slug)(?<!"operationName)\\?"?\s*:\s*\\?"([\w .@+-]{3,})\\?"|(?:^|&)(?:\w*(?:e-?mail|name)|login)=([\w.%@-]{3,})/gi
  for (const { route, body = '', isBinary } of [...race.setUp, ...race.requests].filter(
    (one) => one !== null,
  ))
    for (const [, json, form] of isBinary ? [] : body.matchAll(fields)) {
      const name = json ?? form.replace('%40', '@')
      if (!isNew.has(name))
        isNew.set(name, !/log-?in|sign-?in|session|token|authenticat|auth\/?$/i.test(route))
    }
  return [...isNew.keys()].filter((name) => isNew.get(name))
}

/** Returns a function that gives these names a new ending in a request, so that an attempt does not collide with earlier ones. */
/** @type {(names: string[]) => (request: Request) => Request} */
function renamer(names) {
  if (names.length === 0) return (request) => request
  const ending = Array.from(randomBytes(5), (byte) => String.fromCharCode(97 + (byte % 26))).join('')
  const forms = names.flatMap((name) => [name, encodeURIComponent(name)]).sort((a, b) => b.length - a.length)
  const any = forms.map((form) => form.replace(/[.+]/g, '\\$&')).join('|')
  const pattern = new RegExp(LINK.source + '|(?<=["=/])(?:' + any + ')(?=$|[&/?]|\\\\"|"(?!\\s*:))', 'g')
  /** @type {(text: string) => string} */
  const rename = (text) =>
    text.replace(pattern, (found) =>
      found.startsWith('{{') ? found : found.replace(/@|%40|$/, ending + '$&'),
    )
  return (request) => {
    // The fixed parts of a path stay, even if they equal a name.
    const [, path, query] = /^([^?]*)(.*)$/s.exec(request.url) ?? []
    const url = (/[{:]/.test(request.route) ? rename(path) : path) + rename(query)
    return { ...request, url, body: request.isBinary ? request.body : request.body && rename(request.body) }
  }
}

/** @type {(offset: number, names: string[]) => Promise<{ answers: Answer[], isBroken?: boolean, sign?: string | false, reads: string[], problem?: string }>} */
async function attempt(offset, names) {
  const renamed = renamer(names)
  /** @type {(Answer | null)[]} */
  const earlier = []
  for (const request of race.setUp) earlier.push(request && (await send(filled(renamed(request), earlier))))
  const [requests, reads] = [race.requests, race.reads].map((all) =>
    all.map((request) => filled(renamed(request), earlier)),
  )
  // Concurrent reads make the service open several connections to its database.
  const before = await Promise.all([...reads, ...reads].map(send))
  // Without a way to hold them, more requests are necessary than the pool has connections.
  const crowd = Array.from({ length: 3 * (race.pool?.size ?? 0) }, () => requests[0])
  const senders = await Promise.all([...requests, ...crowd].map(prepare))
  const start = performance.now()
  const answers = await Promise.all(
    senders.map(async (sendNow, i) => {
      const delay = i === 0 ? -offset : offset
      if (delay > 0) await sleep(delay)
      return sendNow()
    }),
  )
  const failed = answers.filter(({ status }) => status === 0 || status >= 500).length
  const isStarved =
    race.pool !== null && failed > 0 && performance.now() - start > Math.min(race.pool.waited, TIMEOUT) / 2
  const value = renamed({ ...requests[0], body: '"' + race.leak?.value + '"' }).body?.slice(1, -1) ?? ''
  const sign = isStarved
    ? failed + ' of ' + answers.length + ' requests have waited in vain.'
    : race.leak !== null &&
      answers[race.leak.by].text.includes(value) &&
      'the answer to ' + 'AB'[race.leak.by] + ' has ' + value + '.'
  await sleep(50)
  /** @type {Answer[]} */
  const after = []
  for (const request of reads) after.push(await send(request))
  const isBroken = reads.some(
    ({ route }, i) => route === race.breaks && after[i].status >= 500 && before[i].status < 500,
  )
  return {
    answers: answers.slice(0, 2),
    isBroken,
    sign,
    reads: reads.map((request, i) => '  ' + shown(request, after[i])),
  }
}

/** Returns the first address that accepts no connection. */
async function unreachable() {
  for (const address of addresses)
    if (
      !(await connect(address).then(
        (socket) => socket.destroy(),
        () => false,
      ))
    )
      return address.origin
  return undefined
}

/** @type {(status: number, i: number) => string | number} */
const named = (status, i) =>
  status >= 400 && isCall(race.requests[i].route) ? 'error' : status || 'no answer'
/** @type {(statuses: Statuses) => string} */
const listed = (statuses) => statuses.map((status, i) => 'AB'[i] + ' ' + named(status, i)).join(', ')
/** @type {(statuses: Statuses) => string} */
const sorted = (statuses) => statuses.toSorted().join()
// For the same request twice, one serial order stands for both.
const comparable = race.serial.length === 1 ? sorted : listed
/** @type {(statuses: Statuses) => boolean} */
const isSerial = (statuses) =>
  race.serial.some((order) => comparable(order.statuses) === comparable(statuses))
/** @type {(statuses: Statuses) => boolean} */
const isLikeRace = (statuses) => sorted(statuses) === sorted(race.outcome.statuses)
const canTell = race.dies || race.leak !== null || race.breaks !== null || !isSerial(race.outcome.statuses)
const whereToLook =
  race.differences.length === 0
    ? ['Compare the answers with those in the report.']
    : ['In the data, the race looks like this:', ...race.differences.map((line) => '  ' + line)]

say(race.summary)
say('This script writes data to ' + addresses.map(({ origin }) => origin).join(' and ') + '.')
for (const route of race.leftOut)
  say('It leaves out ' + route + ', which needs a token from a mail or a row.')
const closed = await unreachable()
if (closed !== undefined) end(2, 'There is no connection to ' + closed + '. Start the service first.')
say()
for (const { label, statuses } of race.serial) say(('correct: ' + label).padEnd(32) + listed(statuses))
say('the simulated race'.padEnd(32) + listed(race.outcome.statuses))

let names = introducedNames()
// Without new data for each attempt, a second one would hide what the first has written.
const offsets = canTell ? OFFSETS : OFFSETS.slice(0, race.setUp.length + names.length > 0 ? 3 : 1)
/** @type {string[]} */
let reads = []
for (let n = 0; n < offsets.length; n++) {
  const result = await attempt(offsets[n], names).catch((error) => {
    if (error instanceof SetUpError)
      return { answers: [], reads: [], isBroken: false, sign: undefined, problem: error.message }
    throw error
  })
  const { answers, isBroken, sign, problem } = result
  const statuses = answers.map(({ status }) => status)
  const isRace = race.pool === null && !isSerial(statuses) && isLikeRace(statuses)
  const isDead = race.dies && (await unreachable()) !== undefined
  const isUsable = isDead || isRace || Boolean(sign) || answers.some(isSuccess)
  if (!isUsable && n === 0 && names.length > 0) {
    // The service may need the very names of the simulation.
    names = []
    n--
    continue
  }
  if (problem !== undefined)
    end(3, 'The race could not be prepared: ' + problem, 'Reset the data of the service, and try again.')
  say(('attempt ' + (n + 1)).padEnd(32) + listed(statuses))
  reads = result.reads
  if (!canTell) for (const line of reads) say(line)
  if (isDead) end(1, 'The race occurred: the service accepts no more connections.')
  if (sign) end(1, 'The race occurred: ' + sign)
  if (isBroken) end(1, ...reads, 'The race occurred: ' + race.breaks + ' now fails.')
  if (isRace)
    end(
      1,
      ...reads,
      'The race occurred: no serial order gives these statuses.',
      ...(race.differences.length > 0 ? whereToLook : []),
    )
  if (!isUsable)
    end(
      3,
      ...answers.map((answer, i) => '  ' + shown(race.requests[i], answer)),
      (n === 0
        ? 'No request has succeeded.'
        : 'The race has not occurred so far, and the requests no longer succeed.') +
        ' Reset the data of the service, and try again.',
    )
}
if (!canTell)
  end(3, 'The statuses cannot show this race, because a serial order has the same.', ...whereToLook)
end(
  0,
  ...reads,
  'The race did not occur in ' +
    offsets.length +
    ' attempts. It may be fixed, or need timing that is rare on this machine.',
)
