const { cases, described, each, outcome, wait } = require('./lib/cases.cjs')

cases({
  'what a program finds about itself'() {
    console.log(process.argv.length, process.argv.slice(2), process.execArgv, process.title, process.exitCode)
    console.log(
      typeof process.pid,
      typeof process.ppid,
      typeof process.argv0,
      process.platform === require('os').platform(),
    )
    console.log(process.version === `v${process.versions.node}`, process.release.name, typeof process.config)
    console.log(process.features.inspector, process.allowedNodeEnvironmentFlags.has('--max-old-space-size'))
    console.log(
      process.stdin.fd,
      process.stdout.fd,
      process.stderr.fd,
      process.stdout.isTTY,
      process.stdin.isTTY,
    )
    console.log(
      process.constructor.name,
      Object.prototype.toString.call(process),
      process === globalThis.process,
    )
    console.log(
      require('process') === process,
      require('node:process') === process,
      process instanceof require('events'),
    )
  },
  'its environment'() {
    console.log(Object.keys(process.env).sort().join(' '))
    process.env.NUMBER = 5
    process.env.NOTHING = undefined
    process.env.NULL = null
    console.log(typeof process.env.NUMBER, typeof process.env.NOTHING, process.env.NULL, process.env.MISSING)
    delete process.env.NUMBER
    console.log('NUMBER' in process.env, 'NULL' in process.env, process.env.toString === undefined)
    console.log({ ...process.env }.NULL, JSON.stringify(process.env).includes('"NULL":"null"'))
  },
  'a symbol in its environment': () =>
    each({
      'a symbol as value': () => (process.env.SYMBOL = Symbol('s')),
      'a symbol as name': () => (process.env[Symbol('s')] = 's'),
      'a getter': () => Object.defineProperty(process.env, 'GETTER', { get: () => 1 }),
      'a value that cannot be changed': () => Object.defineProperty(process.env, 'FIXED', { value: '1' }),
    }),
  clocks: () =>
    each({
      'hrtime()': () => process.hrtime().map((part) => typeof part),
      'hrtime(no array)': () => process.hrtime(5),
      'hrtime([1])': () => process.hrtime([1]),
      'hrtime.bigint()': () => typeof process.hrtime.bigint(),
      'uptime()': () => typeof process.uptime(),
    }),
  'memory and processor': () =>
    each({
      memoryUsage: () => Object.keys(process.memoryUsage()),
      'memoryUsage.rss': () => process.memoryUsage.rss() > 0,
      cpuUsage: () => Object.keys(process.cpuUsage()),
      'cpuUsage since': () => Object.keys(process.cpuUsage(process.cpuUsage())),
      'cpuUsage since nothing': () => process.cpuUsage(5),
      resourceUsage: () => Object.keys(process.resourceUsage()),
      availableMemory: () => typeof process.availableMemory(),
      constrainedMemory: () => typeof process.constrainedMemory(),
      getActiveResourcesInfo: () => Array.isArray(process.getActiveResourcesInfo()),
    }),
  'users and folders': () =>
    each({
      'umask()': () => process.umask(),
      'umask(text)': () => process.umask('x'),
      cwd: () => process.cwd() === require('path').resolve('.'),
      'chdir to where it is': () => process.chdir(process.cwd()),
      'chdir to nowhere': () => process.chdir('/nowhere/at/all'),
      'chdir()': () => process.chdir(),
      getuid: () => typeof process.getuid(),
    }),
  'signals of its own'() {
    process.once('SIGUSR2', (name, number) => console.log('got', name, number))
    return each({
      'kill(pid, 0)': () => process.kill(process.pid, 0),
      'kill(pid, unknown)': () => process.kill(process.pid, 'SIGNOTHING'),
      'kill(text)': () => process.kill('x'),
      'kill(missing process)': () => process.kill(2 ** 22 + 1, 0),
      'kill(pid, SIGUSR2)': async () => {
        const result = process.kill(process.pid, 'SIGUSR2')
        console.log('called')
        await wait(20)
        return result
      },
    })
  },
  async 'a signal by its number'() {
    process.once('SIGHUP', (name, number) => console.log('got', name, number))
    console.log(process.kill(process.pid, 1))
    await wait(20)
  },
  async warnings() {
    const seen = []
    const note = (warning) => seen.push([described(warning), warning.detail])
    process.on('warning', note)
    process.emitWarning('plain')
    process.emitWarning('with a kind', 'OwnWarning', 'OWN1')
    process.emitWarning('with options', { type: 'OtherWarning', code: 'OWN2', detail: 'more of it' })
    process.emitWarning(new RangeError('an error'))
    process.emitWarning('deprecated', 'DeprecationWarning', 'DEP_OWN')
    console.log('at once', seen.length)
    await wait(5)
    for (const one of seen) console.log(...one)
    process.off('warning', note)
    await each({
      'emitWarning()': () => process.emitWarning(),
      'emitWarning(5)': () => process.emitWarning(5),
      'emitWarning(text, 5)': () => process.emitWarning('x', 5),
    })
  },
  'exit codes': () =>
    each(
      Object.fromEntries(
        [1, '2', 1.5, 'x', {}, true, undefined].map((code) => [
          `exitCode = ${JSON.stringify(code)}`,
          () => {
            process.exitCode = code
            return process.exitCode
          },
        ]),
      ),
    ),
  async 'ticks with arguments'() {
    await new Promise((resolve) => process.nextTick((...given) => resolve(console.log(given)), 1, 'two'))
  },
  async 'rejections that somebody handles'() {
    const seen = []
    const reject = (reason) => seen.push(`unhandledRejection ${described(reason)}`)
    const handle = () => seen.push('rejectionHandled')
    process.on('unhandledRejection', reject)
    process.on('rejectionHandled', handle)
    const late = Promise.reject(new Error('late'))
    Promise.reject(new Error('in time')).catch(() => seen.push('caught'))
    const waits = Promise.reject(5)
    process.nextTick(() => waits.catch((reason) => seen.push(`caught in a tick ${reason}`)))
    await wait(5)
    late.catch(() => seen.push('caught late'))
    await wait(5)
    for (const one of seen) console.log(one)
    process.off('unhandledRejection', reject)
    process.off('rejectionHandled', handle)
  },
  async 'the promise of an unhandled rejection'() {
    const promise = Promise.reject(new Error('x'))
    process.once('unhandledRejection', (_, which) => console.log(which === promise))
    await wait(5)
  },
  async 'uncaught exceptions, and who watches them'() {
    process.on('uncaughtExceptionMonitor', (error, origin) => console.log('monitor', error.message, origin))
    process.once('uncaughtException', (error, origin) => console.log('handler', error.message, origin))
    setImmediate(() => {
      throw new Error('thrown')
    })
    await wait(5)
    process.once('uncaughtException', (error, origin) => console.log('handler', described(error), origin))
    Promise.reject(new Error('rejected'))
    await wait(5)
    process.once('uncaughtException', (error, origin) => console.log('handler', described(error), origin))
    Promise.reject(undefined)
    await wait(5)
    process.removeAllListeners('uncaughtExceptionMonitor')
  },
  async 'a listener of errors takes them alone'() {
    console.log(process.hasUncaughtExceptionCaptureCallback())
    process.setUncaughtExceptionCaptureCallback((error) => console.log('captured', error.message))
    console.log(process.hasUncaughtExceptionCaptureCallback())
    setImmediate(() => {
      throw new Error('thrown')
    })
    await wait(5)
    console.log(outcome(() => process.setUncaughtExceptionCaptureCallback(() => {})))
    process.setUncaughtExceptionCaptureCallback(null)
    console.log(outcome(() => process.setUncaughtExceptionCaptureCallback(5)))
  },
  'what it writes'() {
    console.log(
      process.stdout.write('text\n'),
      process.stdout.writable,
      process.stdout.write(Buffer.from('bytes\n')),
    )
    process.stdout.write('part, ')
    process.stdout.write('and the rest\n')
    console.log(outcome(() => process.stdout.write(5)))
    process.stdout.write('with a callback\n', () => console.log('written'))
  },
  async 'standard input that is empty'() {
    const parts = []
    for await (const part of process.stdin) parts.push(part)
    console.log(parts.length)
  },
  'functions that old programs use': () =>
    each({
      binding: () => typeof process.binding,
      openStdin: () => typeof process.openStdin,
      domain: () => process.domain,
      moduleLoadList: () => Array.isArray(process.moduleLoadList),
      getBuiltinModule: () => process.getBuiltinModule('fs') === require('fs'),
      'getBuiltinModule(unknown)': () => process.getBuiltinModule('nothing'),
    }),
})
