import asyncHooks from 'node:async_hooks'
import fs from 'node:fs'
import module from 'node:module'
import os from 'node:os'
import process from 'node:process'
import tty from 'node:tty'
import util from 'node:util'
import v8 from 'node:v8'
import workerThreads from 'node:worker_threads'
import { nodeError } from '../../machine/errors.js'
import { current, type Incarnation } from '../incarnation.js'
import { localeOf } from './locales.js'
import { replace, route, routeProperties, type Answer, type AnyFunction } from './route.js'
import { LINUX } from '../../machine/linux.js'

const GIB = 2 ** 30
const CORES = 4
/** User and group, as in Node's own container images. */
const USER = { uid: 1000, gid: 1000, username: 'node', homedir: '/home/node', shell: '/bin/sh' }
const HEAP = { total: 2e7, used: 1e7, limit: 2 * GIB }

const envOf = ({ globals }: Incarnation): NodeJS.ProcessEnv => (globals.process as NodeJS.Process).env

const always =
  (value: unknown): Answer =>
  () =>
    typeof value === 'object' ? structuredClone(value) : value

/** Replaces the functions that describe the machine. Programs always see the same small, idle machine. */
export function routeMachine(): void {
  routeSystem()
  routeProcess()
  routeHeap()
  // These ids count the async resources of the whole process.
  route(asyncHooks, { executionAsyncId: always(1), triggerAsyncId: always(0) })
  // Many programs print colours only to a terminal.
  route(tty, { isatty: () => false })
  // The simulation itself may run in a thread, or in a child process that has a channel to its parent.
  routeProperties(workerThreads, constants({ resourceLimits: {} }))
  const channel = constants({ send: undefined, disconnect: undefined, channel: undefined })
  // A function of the test may call its runner, as by `import()`. vitest would exit if its channel seemed closed.
  routeProperties(process, { ...channel, connected: ({ sharesModules }) => sharesModules || undefined })
  const { Navigator } = globalThis as unknown as { readonly Navigator?: { readonly prototype: object } }
  const navigator = {
    hardwareConcurrency: () => CORES,
    platform: () => 'Linux x86_64',
    language: localeOf,
    languages: (incarnation: Incarnation) => [localeOf(incarnation)],
  }
  routeProperties(globalThis, constants({ localStorage: undefined, sessionStorage: undefined }))
  if (Navigator !== undefined) routeProperties(Navigator.prototype, navigator)
}

const constants = (values: Readonly<Record<string, unknown>>): Record<string, () => unknown> =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, () => value]))

function routeSystem(): void {
  const times = { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 }
  const lo = { address: '127.0.0.1', netmask: '255.0.0.0', family: 'IPv4', mac: '00:00:00:00:00:00' }
  const originals: Record<'getPriority' | 'setPriority', AnyFunction> = route(os, {
    hostname: (incarnation) => incarnation.node,
    cpus: () => Array.from({ length: CORES }, () => ({ model: 'cpu', speed: 2000, times: { ...times } })),
    availableParallelism: always(CORES),
    loadavg: always([0, 0, 0]),
    totalmem: always(8 * GIB),
    freemem: always(4 * GIB),
    uptime: (incarnation) => (incarnation.effects.now() - incarnation.effects.startDate) / 1000,
    platform: always(LINUX.platform),
    arch: always(LINUX.arch),
    type: always('Linux'),
    machine: always('x86_64'),
    release: always('6.1.0'),
    version: always('#1 SMP'),
    userInfo(_life, options?: { readonly encoding?: string }) {
      if (options?.encoding !== 'buffer') return { ...USER }
      const bytes = Object.entries(USER).map(([name, value]) => [
        name,
        typeof value === 'string' ? Buffer.from(value) : value,
      ])
      return Object.fromEntries(bytes) as object
    },
    homedir: (incarnation) => envOf(incarnation).HOME ?? USER.homedir,
    tmpdir(incarnation) {
      const { TMPDIR, TMP, TEMP } = envOf(incarnation)
      return (TMPDIR || TMP || TEMP || '/tmp').replace(/(?<=.)\/$/, '')
    },
    getPriority: (_life, pid?: unknown) => (pid === undefined ? 0 : originals.getPriority(pid)),
    setPriority(_life, ...given: unknown[]) {
      const priority = given.at(-1)
      // Node's own function throws the error.
      if (!Number.isInteger(priority) || Math.abs(Number(priority)) > 20) originals.setPriority(...given)
    },
    networkInterfaces(incarnation) {
      const address = incarnation.addresses.of(incarnation.node)
      const mac = `02:00:${address
        .split('.')
        .map((byte) => Number(byte).toString(16).padStart(2, '0'))
        .join(':')}`
      return {
        lo: [{ ...lo, internal: true, cidr: '127.0.0.1/8' }],
        eth0: [{ ...lo, address, netmask: '255.255.0.0', mac, internal: false, cidr: `${address}/16` }],
      }
    },
  })
}

function routeProcess(): void {
  routeCapture()
  route(process, {
    getuid: always(USER.uid),
    geteuid: always(USER.uid),
    getgid: always(USER.gid),
    getegid: always(USER.gid),
    getgroups: always([USER.gid]),
    availableMemory: always(4 * GIB),
    constrainedMemory: always(8 * GIB),
    threadCpuUsage: always({ user: 0, system: 0 }),
    getActiveResourcesInfo: always([]),
    _getActiveHandles: always([]),
    _getActiveRequests: always([]),
    setSourceMapsEnabled: () => undefined,
    openStdin: ({ globals }) => (globals.process as NodeJS.Process).stdin.resume(),
    _rawDebug: ({ globals }, ...given: unknown[]) =>
      void (globals.process as NodeJS.Process).stderr.write(`${util.format(...given)}\n`),
    loadEnvFile(incarnation, file: string | URL = '.env') {
      const env = envOf(incarnation)
      for (const [name, value] of Object.entries(util.parseEnv(fs.readFileSync(file, 'utf8'))))
        env[name] ??= value
    },
  })
  // Of Node's own warnings, only those about event emitters belong to the program. Node emits others once per process.
  const originals: Record<'emitWarning', AnyFunction> = route(process, {
    emitWarning(incarnation, ...given: unknown[]) {
      const [warning] = given as [Error]
      if (warning.name === 'MaxListenersExceededWarning')
        (incarnation.globals.process as NodeJS.Process).emitWarning(warning)
      else originals.emitWarning.apply(process, given)
    },
  })
  // The callbacks would run when the real process ends.
  const { finalization } = process as unknown as { readonly finalization?: object }
  const nothing = (): undefined => undefined
  if (finalization !== undefined)
    route(finalization, { register: nothing, registerBeforeExit: nothing, unregister: nothing })
  route(module, {
    enableCompileCache: always({ status: 3, message: 'a simulation has no cache of compiled code' }),
    flushCompileCache: nothing,
    getCompileCacheDir: nothing,
    setSourceMapsSupport: nothing,
  })
  // Packages with native code read the C library from this report.
  const header = {
    nodejsVersion: process.version,
    ...LINUX,
    glibcVersionRuntime: '2.36',
  }
  route(process.report, { getReport: always({ header, sharedObjects: [] }) })
}

/** Simulates the capture callback instead of rejecting it, because `node:domain` sets it within Node, where an error could not be caught. */
function routeCapture(): void {
  const capturing = new WeakMap<Incarnation, (error: Error) => void>()
  const name = 'setUncaughtExceptionCaptureCallback'
  const originals: Record<typeof name, AnyFunction> = route(process, {
    hasUncaughtExceptionCaptureCallback: (incarnation) => capturing.has(incarnation),
    [name](incarnation, act: ((error: Error) => void) | null): void {
      // Node's own function throws the error.
      if (act !== null && typeof act !== 'function') return void originals[name].call(process, act)
      const own = incarnation.globals.process as NodeJS.Process
      const before = capturing.get(incarnation)
      if (before !== undefined && act !== null) {
        const message =
          '`process.setupUncaughtExceptionCapture()` was called while a capture callback was already active'
        throw nodeError(Error, 'ERR_UNCAUGHT_EXCEPTION_CAPTURE_ALREADY_SET', message)
      }
      if (before !== undefined) own.off('uncaughtException', before)
      capturing.delete(incarnation)
      if (act === null) return
      capturing.set(incarnation, act)
      own.on('uncaughtException', act)
    },
  })
  // `node:domain` assigns another function, which would also reach the programs of later runs.
  const ofPrograms = process[name]
  let outside = ofPrograms
  replace(process, name, {
    enumerable: true,
    get: () => (current() === undefined ? outside : ofPrograms),
    set: (other: typeof outside) => void (outside = other),
  })
}

function routeHeap(): void {
  const space = {
    space_size: HEAP.total,
    space_used_size: HEAP.used,
    space_available_size: HEAP.total - HEAP.used,
  }
  route(v8, {
    getHeapStatistics: always({
      total_heap_size: HEAP.total,
      total_heap_size_executable: 0,
      total_physical_size: HEAP.total,
      total_available_size: HEAP.limit - HEAP.used,
      used_heap_size: HEAP.used,
      heap_size_limit: HEAP.limit,
      malloced_memory: 0,
      peak_malloced_memory: 0,
      does_zap_garbage: 0,
      number_of_native_contexts: 1,
      number_of_detached_contexts: 0,
      total_global_handles_size: 0,
      used_global_handles_size: 0,
      external_memory: 0,
    }),
    getHeapSpaceStatistics: always([{ space_name: 'old_space', ...space, physical_space_size: HEAP.total }]),
    getCppHeapStatistics: (_life, level = 'detailed') => ({
      committed_size_bytes: 0,
      resident_size_bytes: 0,
      used_size_bytes: 0,
      space_statistics: [],
      type_names: [],
      detail_level: level as unknown,
    }),
    getHeapCodeStatistics: always({
      code_and_metadata_size: 0,
      bytecode_and_metadata_size: 0,
      external_script_source_size: 0,
      cpu_profiler_metadata_size: 0,
    }),
  })
}
