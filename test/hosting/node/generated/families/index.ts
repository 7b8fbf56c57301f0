import { datagrams } from './datagrams.js'
import { files } from './files.js'
import { fetches, http, http2, pipelining } from './http.js'
import { promises, timers } from './loop.js'
import { servers } from './servers.js'
import { backPressure, sockets } from './sockets.js'
import { code, numbered, oneOf, type Source } from './source.js'
import { streams } from './streams.js'

const single = {
  promises,
  timers,
  streams,
  files,
  sockets,
  servers,
  'back-pressure': backPressure,
  http,
  pipelining,
  fetch: fetches,
  http2,
}

/** Programs that share an event loop. Each keeps the order of its own events. */
const part = code`(async () => {\n${oneOf(...Object.values(single))}\n})()`
const mixtures = code`await Promise.all([${part}, ${part}])`

/** The generators of programs, by name. */
export const families: Readonly<Record<string, Source>> = Object.fromEntries(
  Object.entries({ ...single, mixtures, datagrams }).map(([name, source]) => [name, source.map(numbered)]),
)
