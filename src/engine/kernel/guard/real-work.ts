import { captureFullStack } from './calling-line.js'
import { actingHost } from '../active-turn.js'
import { loadBuiltinModule } from './host.js'

/** A description of real, nondeterministic work, such as I/O, and of what handlers should use instead. */
export interface UnsimulatedWork {
  readonly what: string
  readonly instead: string
}

const DISK_ADVICE = 'use env.disk'
const NETWORK_ADVICE = 'use env.send or env.call'
const RANDOM_ADVICE = "use env.random('…')"
const CLOCK_ADVICE = 'ask env.now()'
const SYNC_ADVICE = 'do it at once, in the handler'

const UNSIMULATED_RESOURCE_KINDS: readonly (readonly [RegExp, what: string, instead: string])[] = [
  [/^(Timeout|Immediate)$/, 'a real timer', 'use env.setTimer(name, ms) or env.sleep(ms)'],
  [/^(FSREQ|FILEHANDLE|FSEVENT|STATWATCHER|DIRHANDLE)/, 'work on real files', DISK_ADVICE],
  [
    /^(DNSCHANNEL|GETADDRINFO|GETNAMEINFO|QUERYWRAP|PIPE|TCP|UDP|JSUDP|HTTP2|TLS|QUIC)/,
    'real network traffic',
    NETWORK_ADVICE,
  ],
  [/^(PROCESSWRAP|WORKER)/, 'a real process or thread', NETWORK_ADVICE],
  [/^(MESSAGEPORT|LOCKS)$/, 'an exchange with real threads', NETWORK_ADVICE],
  [/^SIG(NALWRAP|INTWATCHDOG)$/, 'waiting for real signals', NETWORK_ADVICE],
  [/^(RANDOMBYTES|RANDOMPRIME|KEYPAIRGEN|KEYGEN)/, 'real randomness', RANDOM_ADVICE],
  [/^ELDHISTOGRAM$/, 'measurements by a real clock', CLOCK_ADVICE],
]

/** The async resource types that use the thread pool, unless the caller uses their synchronous API. */
const THREAD_POOL_TYPES =
  /^(ARGON2|PBKDF2|SCRYPT|HASH|CIPHER|DERIVEBITS|SIGNREQ|VERIFY|KEYEXPORT|CHECKPRIME|ZLIB)/

/** The `async_hooks` resource types that a handler may create without breaking determinism, each with the reason. */
export const ALLOWED_RESOURCES: Readonly<Record<string, string>> = {
  NONE: 'stands for no type',
  PROMISE: 'is watched by itself',
  HTTPINCOMINGMESSAGE: 'reads what it is given, at once',
  HTTPCLIENTREQUEST: 'reads what it is given, at once',
  JSSTREAM: 'hands on what a stream of JavaScript gives it',
  STREAMPIPE: 'joins two streams that are reported themselves',
  SHUTDOWNWRAP: 'ends a stream that is reported itself',
  WRITEWRAP: 'writes to a stream that is reported itself, or to the output of the process',
  TTYWRAP: 'is the output of the process',
  BLOBREADER: 'reads memory at once; files are reported themselves',
  HEAPSNAPSHOT: 'reads memory at once',
}

/** The `async_hooks` resource types that belong to Node itself: timers and native resources. Any other type is defined by user code. */
const NODE_RESOURCE_TYPES = new Set([
  'Timeout',
  'Immediate',
  ...Object.keys(
    loadBuiltinModule<{ readonly asyncWrapProviders?: object }>('node:async_hooks')?.asyncWrapProviders ?? {},
  ),
])

/**
 * Describes a nondeterministic async resource, such as a timer or a file. Returns undefined for harmless resources.
 */
export function classifyAsyncResource(type: string): UnsimulatedWork | undefined {
  if (!NODE_RESOURCE_TYPES.has(type) || type in ALLOWED_RESOURCES) return undefined
  const kind = UNSIMULATED_RESOURCE_KINDS.find(([types]) => types.test(type))
  if (kind !== undefined) return { what: kind[1], instead: kind[2] }
  if (THREAD_POOL_TYPES.test(type))
    return isSynchronousWork(type) ? undefined : { what: 'work in a real thread', instead: SYNC_ADVICE }
  // Treat an unknown resource type, as from a newer version of Node, as nondeterministic.
  return { what: `work of the type ${type}`, instead: SYNC_ADVICE }
}

/**
 * Matches stack frames of Node's synchronous crypto and zlib functions, such as `gzipSync`. It also matches those with an optional callback,
 * such as `sign`: if they get one, it runs outside any handler, which is reported separately.
 */
const SYNC_CALL_PATTERN = /Sync \(node:|\bsyncBufferWrapper\b|(OneShot|diffieHellman)\b[^(]* \(node:/

/** Returns whether a crypto or zlib job runs synchronously, not in the thread pool. In simulated Node.js programs, zlib always does. */
function isSynchronousWork(type: string): boolean {
  return (type === 'ZLIB' && actingHost() !== null) || SYNC_CALL_PATTERN.test(captureFullStack().join('\n'))
}
