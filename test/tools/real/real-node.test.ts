import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import net from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { ClientEnv, Env } from 'seedbed'
import type { RealTransport } from 'seedbed/real'
import { frameOf } from '../../../src/tools/real/frames.js'
import { localNodes } from './nodes.js'

const echo = () => ({ serve: (request: unknown) => request })
const writer = ({ disk }: Env) => ({
  found: disk.read('log'),
  serve: (record: unknown) => [disk.append('log', record), disk.flush()],
})
const patient = { timeout: 20_000 }
const header = 'm 0123456789ab 0 0 \n'
const frames = (...texts: string[]) => Buffer.concat(texts.map((text) => frameOf(Buffer.from(text))))

it('the seedbed/real bundle contains no simulator code and is smaller than 57 kB', () => {
  const { outputFiles, metafile } = buildSync({
    entryPoints: ['src/tools/real/index.ts'],
    bundle: true,
    platform: 'node',
    format: 'esm',
    minify: true,
    write: false,
    metafile: true,
  })
  expect(outputFiles[0].contents.length).toBeLessThan(57_000)
  const shared = Object.keys(metafile.inputs).flatMap(
    (file) => /^src\/(?!tools\/real).*\/(.*)\.ts$/.exec(file)?.[1] ?? [],
  )
  expect(shared.sort()).toEqual([
    'any-realm',
    'bind-methods',
    'bytes',
    'copies',
    'disk',
    'encoding',
    'env',
    'error-message',
    'hash',
    'input-error',
    'process',
    'random',
    'real-nodes',
    'refusal',
    'request-id',
    'seal',
    'short-text',
    'show-value',
    'synonyms',
    'value-kind',
  ])
})

describe('the network of a real node', () => {
  it.each([
    [Buffer.from('GET / HTTP/1.1\r\n'), 'a frame has the version 71; expected 2'],
    [frames('x'.repeat(300)), 'expected at most 256'],
    [frames('9>a'), 'it greets with "9>a"'],
    [frames('c1>b'), 'it greets with "c1>b"'],
    [frames('b>a', `${header}{"cut`), 'a frame has no valid message'],
    [frames('b>a', `${header.replace('m', 'g')}{}`), 'a frame has no valid message'],
    [frames('b>a', `${header}${'['.repeat(70)}${']'.repeat(70)}`), 'a frame has no valid message'],
    [Buffer.concat([frames('b>a'), Buffer.from([2, 1, 0, 1, 0, 0, 0, 0, 0])]), 'expected at most 16777296'],
  ])(
    'closes a connection that sends an invalid frame, and keeps serving (case %#)',
    async (bytes, message) => {
      const { start, ports, logs } = await localNodes()
      await start('a', echo)
      const socket = net.connect(ports.a, '127.0.0.1').resume()
      socket.write(bytes)
      await once(socket, 'close')
      expect(logs.join()).toContain(message)
      expect(await (await start('c1', echo)).call('a', 1, patient)).toBe(1)
    },
  )

  it('drops messages when the send queue is full', async () => {
    const { start, logs } = await localNodes()
    await start('b', () => ({ receive() {} }))
    await start('a', (env: Env) => ({ start: () => [1, 2, 3].forEach(() => env.send('b', 'x'.repeat(3e6))) }))
    expect(logs).toContain('loses messages for b: its queue is full')
  })

  it('reconnects to a server that has restarted', async () => {
    const { start } = await localNodes()
    const client = await start('c1', echo)
    for (const n of [1, 2]) {
      const server = await start('a', () => ({ serve: () => n }))
      expect(await vi.waitFor(() => client.call('a', 0, { timeout: 200 }), patient)).toBe(n)
      await server.stop()
    }
  })

  it.each([
    [
      { listen: '0.0.0.0:7000' },
      'listen: found "0.0.0.0:7000"; expected a loopback address, or the option tls, or insecure: true',
    ],
    [{ servers: { a: 7000, b: 'b.invalid:7000' } }, 'servers.b: found'],
    [{ servers: { a: 70_000 } }, 'expected a port from 1 to 65535'],
    [{ clients: ['a'] }, 'expected a unique name'],
    [{ folder: undefined }, 'folder: found nothing'],
    [{ admit: true }, 'admit: found true; expected the id of the disk'],
    [{ servers: { a: null, b: 7000 } }, 'servers.a: found null'],
    [{ verifyNames: true }, 'verifyNames'],
    [{ tls: {} }, 'tls.ca: is missing'],
    [{ tls: { ca: [] } }, 'tls.ca: is missing'],
    [{ tls: { ca: 'ca.pem' } }, 'expected the content of a PEM file'],
  ])('rejects the invalid options %j before any file is written', async (options, message) => {
    const { start, root } = await localNodes()
    await expect(start('a', echo, options as never)).rejects.toThrow(message)
    expect(fs.readdirSync(root)).toEqual([])
  })

  it('can be replaced by a custom transport', async () => {
    const { start } = await localNodes()
    const ends: Record<string, Parameters<RealTransport['start']>[0]> = {}
    const through = (id: string) =>
      start(id, echo, {
        servers: ['a', 'b'],
        transport: {
          start: (receive) => void (ends[id] = receive),
          send: (to, bytes) => ends[to](id, bytes),
          stop() {},
        },
      })
    await through('b')
    expect(await (await through('a')).call('b', 7n, patient)).toBe(7n)
  })
})

describe('the disk of a real node', () => {
  it('cannot be opened by a second node, thread or live process', async () => {
    const { start, root } = await localNodes()
    const [first, folder] = [await start('a', echo), join(root, 'a')]
    await expect(start('a', echo)).rejects.toThrow('is used by another node of this process')
    const lock = fs.readdirSync(folder).find((name) => name.startsWith('lock-'))!
    await first.stop()
    await expect(start('b', echo, { folder })).rejects.toThrow('expected "seedbed journal 2 of b"')
    const ofOtherThread = join(folder, lock.replace(/^(lock-\d+-\d*)-\d+/, '$1-999'))
    fs.writeFileSync(ofOtherThread, '')
    await expect(start('a', echo)).rejects.toThrow(`is used by the process ${process.pid}`)
    const { pid } = spawnSync(process.execPath, ['--version'])
    fs.renameSync(ofOtherThread, join(folder, `lock-${pid}-1-0-${encodeURIComponent(hostname())}`))
    await start('a', echo)
  })

  it('stops the node when fsync fails, even if the process catches the error', async () => {
    const { start } = await localNodes()
    const send = vi.fn()
    const node = await start(
      'a',
      (env: Env) => ({
        operate() {
          env.disk.append('log', 1)
          for (const _ of [1, 2]) expect(() => env.disk.flush()).toThrow('EIO')
          env.send('b', 'stored')
        },
      }),
      { transport: { start() {}, send, stop() {} } },
    )
    send.mockClear()
    const fsync = vi.spyOn(fs, 'fsyncSync').mockImplementationOnce(() => {
      throw new Error('EIO')
    })
    onTestFinished(() => fsync.mockRestore())
    node.operate('write')
    await expect(node.stopped).rejects.toThrow(/cannot flush .*EIO/)
    expect([send.mock.calls, fsync.mock.calls.length]).toEqual([[], 1])
  })

  it('stays locked while a process in another container renews its lock', async () => {
    const { start, root } = await localNodes()
    await (await start('a', echo)).stop()
    const lock = join(root, 'a', `lock-1-1-0-${encodeURIComponent(hostname())}@other`)
    let beats = 0
    fs.writeFileSync(lock, '')
    const heart = setInterval(() => fs.writeFileSync(lock, String(++beats)), 50)
    onTestFinished(() => clearInterval(heart))
    await expect(start('a', echo)).rejects.toThrow('is used by the process 1 on')
  })

  it('takes over a lock that is not renewed for 5 s, and renews its own', async () => {
    const { start, root, logs } = await localNodes()
    fs.mkdirSync(join(root, 'a'))
    fs.writeFileSync(join(root, 'a/lock-1-1-0-elsewhere@other'), '7')
    await start('a', echo)
    expect(logs.join()).toContain('from the process 1 on elsewhere, which has been silent for 5 s')
    const locks = fs.readdirSync(join(root, 'a')).filter((name) => name.startsWith('lock-'))
    expect(locks.map((name) => Number(fs.readFileSync(join(root, 'a', name), 'utf8')) > 0)).toEqual([true])
  })

  it.each([
    ['has changed the file', (folder: string) => fs.appendFileSync(join(folder, 'journal'), 'more')],
    [
      'has changed the file',
      (folder: string) => (
        fs.copyFileSync(join(folder, 'journal'), join(folder, 'copy')),
        fs.renameSync(join(folder, 'copy'), join(folder, 'journal'))
      ),
    ],
  ])('acknowledges no write after another process %s (case %#)', async (message, disturb) => {
    const { start, root } = await localNodes()
    const node = await start('a', writer)
    disturb(join(root, 'a'))
    await expect(node.call('a', 1, patient)).rejects.toThrow('has stopped')
    await expect(node.stopped).rejects.toThrow(message)
  })

  it.each([0, 5000])(
    'stops the node without writing if its lock file is removed (after a pause of %i ms)',
    async (pause) => {
      const { start, root } = await localNodes()
      const [node, folder] = [await start('a', writer), join(root, 'a')]
      const { size } = fs.statSync(join(folder, 'journal'))
      fs.rmSync(
        join(
          folder,
          fs.readdirSync(folder).find((name) => name.startsWith('lock-'))!,
        ),
      )
      const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + pause)
      onTestFinished(() => clock.mockRestore())
      if (pause > 0) await expect(node.call('a', 1, patient)).rejects.toThrow('has stopped')
      await expect(node.stopped).rejects.toThrow('another process has taken')
      expect(fs.statSync(join(folder, 'journal')).size).toBe(size)
    },
  )

  it('removes a torn journal tail in place, but rejects a journal that lacks flushed data', async () => {
    const { start, root, logs } = await localNodes()
    const journal = join(root, 'a/journal')
    const node = await start('a', writer)
    for (const n of [1, 2]) await node.call('a', n, patient)
    await node.stop()
    const { size, ino } = fs.statSync(journal)
    fs.appendFileSync(journal, '0000')
    const again = await start('a', writer)
    expect([again.process.found, fs.statSync(journal).ino]).toEqual([[1, 2], ino])
    expect(logs.join()).toContain('removes the last 4 bytes')
    await again.stop()
    fs.truncateSync(journal, size - 1)
    await expect(start('a', writer)).rejects.toThrow('ends before data that had been flushed')
    expect(fs.statSync(journal).size).toBe(size - 1)
  })

  it('keeps working if compaction fails for lack of space', async () => {
    const { start, root } = await localNodes()
    const node = await start('a', writer)
    const { openSync } = fs
    const open = vi.spyOn(fs, 'openSync').mockImplementation((path, ...rest) => {
      if (String(path).includes('journal.new')) throw Object.assign(new Error('full'), { code: 'ENOSPC' })
      return openSync(path, ...rest)
    })
    onTestFinished(() => open.mockRestore())
    for (const n of [1, 2, 3]) await node.call('a', String(n).repeat(3e6), patient)
    await node.stop()
    expect(open.mock.calls.join()).toContain('journal.new')
    expect([(await start('a', writer)).process.found.length, fs.readdirSync(join(root, 'a')).length]).toEqual(
      [3, 2],
    )
  })

  it('compacts its journal, and is flushed after sigterm', async () => {
    const { start, root } = await localNodes()
    const process = ({ disk }: Env) => ({
      found: disk.read<string>('state').map((text) => text.slice(0, 3)),
      serve: (n: number) => [disk.replace('state', [String(n).repeat(1e6)]), disk.flush()],
      sigterm: () => disk.append('state', 'end'),
    })
    const node = await start('a', process)
    for (let n = 1; n <= 7; n++) await node.call('a', n, patient)
    await node.stop()
    expect(fs.statSync(join(root, 'a/journal')).size).toBeLessThan(3e6)
    expect((await start('a', process)).process.found).toEqual(['777', 'end'])
  })
})

it('a real node that fails to start rejects with the error, and releases its port and folder', async () => {
  const { start, ports } = await localNodes()
  const other = net.createServer().listen(ports.a, '127.0.0.1')
  await once(other, 'listening')
  await expect(start('a', echo)).rejects.toThrow('EADDRINUSE')
  await once(other.close(), 'close')
  const fail = () => {
    throw new Error('broken')
  }
  for (const process of [
    fail,
    () => ({ start: fail }),
    () => ({ start: () => Promise.reject(new Error('broken')) }),
  ])
    await expect(start('a', process)).rejects.toThrow('broken')
  await expect(
    start('a', echo, {
      transport: { start: fail, send() {}, stop: () => Promise.reject(new Error('second')) },
    }),
  ).rejects.toThrow('broken')
  await start('a', echo)
})

it("a real client's operation ids increase across restarts, and stop() settles pending operations", async () => {
  const { start } = await localNodes()
  const client = (env: ClientEnv) => ({
    start() {},
    invoke: (answers: boolean, id: number) => answers && env.ok(id),
  })
  const first = await start('c1', client)
  const { output } = await first.invoke(true)
  const open = Promise.all([first.invoke(false), first.invoke(true)])
  await first.stop()
  expect((await open).map(({ outcome }) => outcome)).toEqual(['info', 'fail'])
  expect((await (await start('c1', client)).invoke(true)).output).toBeGreaterThan(output + 1000)
})
