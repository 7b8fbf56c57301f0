import process from 'node:process'
import util from 'node:util'
import v8 from 'node:v8'
import { loadBuiltinModule, findCallingPackage } from '../../../engine/kernel/guard/index.js'
import { current } from '../incarnation.js'
import { whyNoProcess, whyNotNative } from '../native/remedies.js'
import { refusalInPackage } from '../native/unusable.js'
import { unsupportedCall } from '../../machine/refusal.js'
import { type Answer, route, routeProperties } from './route.js'

/** A text, or a function that makes one from the arguments of the call. */
type UnsupportedReason = string | ((...given: unknown[]) => string)

/** Functions that are not simulated: their module or object, their names, and the reason or an alternative. Some versions of Node do not have all of them. */
type Refused = readonly (readonly [where: string, functions: string, because: UnsupportedReason])[]

const whole = 'it would change the process that runs the simulation'
const memory = 'the memory is that of the process that runs the simulation'

/** Functions of Node's modules, by module name. */
const refusedOfModules: Refused = [
  ['child_process', 'spawn exec execFile fork spawnSync execSync execFileSync _forkChild', whyNoProcess],
  [
    'cluster',
    'fork setupPrimary setupMaster',
    'a simulation has no other processes. Start the file of a worker, with the option replicas for several',
  ],
  [
    'worker_threads',
    'postMessageToThread moveMessagePortToContext',
    'simulated threads talk only through parentPort and channels',
  ],
  [
    'net',
    'BoundSocket _createServerHandle',
    'it would open a real socket, server.listen(port) does the same',
  ],
  ['ffi', 'dlopen DynamicLibrary', 'native code cannot be simulated'],
  ['http', 'setGlobalProxyFromEnv', 'a simulation has no global proxy, pass its address to an agent'],
  [
    'inspector',
    'open close waitForDebugger Session',
    'a debugger belongs to the process that runs the simulation',
  ],
  [
    'fs',
    'openAsBlob openAsBlobSync',
    'the files of a program are simulated, new Blob([await readFile(path)]) does the same',
  ],
  [
    'sqlite',
    'DatabaseSync Database backup',
    'it would use real files and a real clock, better-sqlite3 is simulated',
  ],
  ['wasi', 'WASI', 'it would use real files and a real clock'],
  [
    'v8',
    'setFlagsFromString setHeapSnapshotNearHeapLimit setHeapProfileNearHeapLimit takeCoverage stopCoverage',
    whole,
  ],
  [
    'v8',
    'getHeapSnapshot writeHeapSnapshot queryObjects startCpuProfile startHeapProfile GCProfiler',
    memory,
  ],
  ['vm', 'measureMemory', memory],
  ['module', 'register registerHooks runMain', whole],
  ['util', 'setTraceSigInt', whole],
  ['util', 'debounce throttle', 'it uses real timers, packages such as lodash use simulated ones'],
  ['timers', 'active _unrefActive enroll unenroll', 'it uses real timers, setTimeout uses simulated ones'],
  ['perf_hooks', 'createSlidingWindowHistogram', 'it reads a real clock, createHistogram does not'],
  [
    'zlib',
    'ZipEntry ZipFile ZipBuffer createZipArchive createZipArchiveSync zipFiles setMaxZipContentSize',
    'it reads a real clock, packages such as fflate read the simulated one',
  ],
  ['trace_events', 'createTracing', whole],
  ['tty', 'ReadStream WriteStream', 'a simulation has no terminal'],
  ['crypto', 'setEngine setFips', whole],
  ['crypto', 'encapsulate', 'it draws real randomness'],
  [
    'async_hooks',
    'createHook',
    'it would see the whole process, AsyncLocalStorage does the same for one program',
  ],
]

/** The functions of `v8.promiseHooks`. */
const promiseHooks = 'onInit onBefore onAfter onSettled createHook'

/** Functions of global objects, by the path of the object. */
const refusedOfGlobals: Refused = [
  ['process', 'setuid setgid seteuid setegid setgroups initgroups execve _kill _debugProcess', whole],
  ['process', 'dlopen', (_module, file) => whyNotNative(String(file))],
  ['process.report', 'writeReport', 'it is about the process that runs the simulation'],
  ['navigator.locks', 'request query', 'locks between threads are not simulated'],
]

/** Makes all these functions throw an error that names the function and the reason. */
export function routeRefusals(): void {
  const module = (name: string): object | undefined => quietly(() => loadBuiltinModule(`node:${name}`))
  const nameInModule = (name: string, key: string): string => `${key} of node:${name}`
  refuseAll(refusedOfModules, module, nameInModule)
  const dotted = (where: string, key: string): string => (where === '' ? key : `${where}.${key}`)
  refuseAll(refusedOfGlobals, (where) => partOf(globalThis, where), dotted)
  // Node itself uses the functions of this object.
  const hooks = promiseHooks.split(' ').map((name) => [name, () => null] as const)
  const own = Object.fromEntries(hooks)
  refuseAll([['v8.promiseHooks', promiseHooks, 'it would see the whole process']], () => own, dotted)
  routeProperties(v8, { promiseHooks: () => own })
}

function refuseAll(
  refused: Refused,
  holderAt: (where: string) => object | undefined,
  nameOf: (where: string, key: string) => string,
): void {
  for (const [where, functions, because] of refused) {
    const holder = holderAt(where)
    if (holder === undefined) continue
    for (const key of functions.split(' ')) {
      const answer: Answer = (incarnation, ...given: unknown[]) => {
        const reason = typeof because === 'string' ? because : because(...given)
        // A package that needs one of these to load can still be imported.
        throw where === 'child_process' || key === 'dlopen'
          ? refusalInPackage(incarnation, findCallingPackage(), nameOf(where, key), reason)
          : unsupportedCall(incarnation, nameOf(where, key), reason)
      }
      // Without this, `util.promisify(exec)` would call the original function.
      const promising = async (): Promise<unknown> => answer.call(undefined, current()!)
      route(holder, { [key]: Object.assign(answer, { [util.promisify.custom]: promising }) })
    }
  }
}

function partOf(whole: object, where: string): object | undefined {
  let found: unknown = whole
  for (const key of where.split('.'))
    if (key !== '') found = (found as Record<string, unknown> | undefined)?.[key]
  // In happy-dom, `navigator.locks` is null.
  return found ?? undefined
}

/** Loads a module without printing its warning that it is experimental. The program has not requested it. */
function quietly<T>(load: () => T): T {
  const warning: { emitWarning: unknown } = process
  const { emitWarning } = warning
  warning.emitWarning = () => {}
  try {
    return load()
  } finally {
    warning.emitWarning = emitWarning
  }
}
