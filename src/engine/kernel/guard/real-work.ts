import { wholeStack } from './calling-line.js'
import { actingHost } from '../acting.js'
import { builtinModule } from './host.js'

/** A description of real, nondeterministic work, such as I/O, and of what handlers should use instead. */
export interface RealWork {
  readonly what: string
  readonly instead: string
}

const disk = 'use env.disk'
const network = 'use env.send or env.call'
const random = "use env.random('…')"
const clock = 'ask env.now()'
const handler = 'do it at once, in the handler'

const kinds: readonly (readonly [RegExp, what: string, instead: string])[] = [
  [/^(Timeout|Immediate)$/, 'a real timer', 'use env.setTimer(name, ms) or env.sleep(ms)'],
  [/^(FSREQ|FILEHANDLE|FSEVENT|STATWATCHER|DIRHANDLE)/, 'work on real files', disk],
  [
    /^(DNSCHANNEL|GETADDRINFO|GETNAMEINFO|QUERYWRAP|PIPE|TCP|UDP|JSUDP|HTTP2|TLS|QUIC)/,
    'real network traffic',
    network,
  ],
  [/^(PROCESSWRAP|WORKER)/, 'a real process or thread', network],
  [/^(MESSAGEPORT|LOCKS)$/, 'an exchange with real threads', network],
  [/^SIG(NALWRAP|INTWATCHDOG)$/, 'waiting for real signals', network],
  [/^(RANDOMBYTES|RANDOMPRIME|KEYPAIRGEN|KEYGEN)/, 'real randomness', random],
  [/^ELDHISTOGRAM$/, 'measurements by a real clock', clock],
]

/** The async resource types that use the thread pool, unless the caller uses their synchronous API. */
const inThreads = /^(ARGON2|PBKDF2|SCRYPT|HASH|CIPHER|DERIVEBITS|SIGNREQ|VERIFY|KEYEXPORT|CHECKPRIME|ZLIB)/

/** The resource types of Node that a handler may start, each with the reason. */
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

/** Timers, and the resources that Node's native code starts. All other types are names that programs and packages define. */
const ownTypes = new Set([
  'Timeout',
  'Immediate',
  ...Object.keys(
    builtinModule<{ readonly asyncWrapProviders?: object }>('node:async_hooks')?.asyncWrapProviders ?? {},
  ),
])

/**
 * Describes a nondeterministic async resource, such as a timer or a file. Returns undefined for harmless resources.
 */
export function realWork(type: string): RealWork | undefined {
  if (!ownTypes.has(type) || type in ALLOWED_RESOURCES) return undefined
  const kind = kinds.find(([types]) => types.test(type))
  if (kind !== undefined) return { what: kind[1], instead: kind[2] }
  if (inThreads.test(type))
    return doneAtOnce(type) ? undefined : { what: 'work in a real thread', instead: handler }
  // Resource types that a later version of Node adds are reported until they are listed here.
  return { what: `work of the type ${type}`, instead: handler }
}

/**
 * Functions that always work synchronously, and functions that do so if they get no callback. A callback would run outside of handlers,
 * which is reported separately.
 */
const atOnce = /Sync \(node:|\bsyncBufferWrapper\b|(OneShot|diffieHellman)\b[^(]* \(node:/

/** Returns whether the work is done synchronously. The host of a program compresses data synchronously. */
function doneAtOnce(type: string): boolean {
  return (type === 'ZLIB' && actingHost() !== null) || atOnce.test(wholeStack().join('\n'))
}
