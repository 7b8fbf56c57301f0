import { spawnSync } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { cachedTemplate, ServerChannel, Installations, InstalledServer, waitUntil } from 'seedbed/server'
import { installations, installedRedis } from '../../../examples/installed-redis/installed-redis.mjs'
import { root } from '../../../scripts/entries.mjs'
import { serverSuite } from '../../server-suite.js'
import { lacksUnix } from '../../host.js'

const [redis] = installations.all()
if (redis === undefined)
  console.warn(
    'Skipped tests: redis-server is not installed. Install it (apt install redis-server) or set SEEDBED_REDIS.',
  )

const gate = new URL('../../../examples/installed-redis/installed-redis.mjs', import.meta.url)

describe.skipIf(redis === undefined)('a gate around redis-server', () => {
  const client = new URL('../../../servers/redis/test/programs/suite-client.cjs', import.meta.url)
  serverSuite(installedRedis, { module: gate, client, isInstalled: true })
})

it('docs/explanations/installed-servers.md quotes the gate as it is', () => {
  const page = readFileSync(join(root, 'docs/explanations/installed-servers.md'), 'utf8')
  const quoted = Array.from(page.matchAll(/^```js\n([^]*?)^```/gm), ([, code]) => code)
  expect(quoted).not.toEqual([])
  const source = readFileSync(gate, 'utf8').replaceAll('\r\n', '\n')
  for (const code of quoted) expect(source).toContain(code)
})

function newServer(): InstalledServer {
  const server = new InstalledServer({ name: 'Echo' })
  onTestFinished(() => server.delete())
  return server
}

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'seedbed-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

/** Starts a server that sends back what it receives. It stops reading while its answers are not read. */
function echo(): InstalledServer {
  const server = newServer()
  const code = `require('net').createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(process.argv[1], () => require('fs').writeFileSync('ready', ''))`
  server.start(process.execPath, ['-e', code, server.socket], {
    isReady: () => existsSync(join(server.folder, 'ready')),
  })
  return server
}

describe.skipIf(lacksUnix('signals'))('the base for installed servers', () => {
  it('waitUntil gives up at its limit', () => {
    expect(() => waitUntil('a miracle', () => false, 5)).toThrow('waited 0.005 s of real time for a miracle')
  })

  it('a channel never blocks forever: with full buffers, a stopped server or a dead one', () => {
    const server = echo()
    const channel = ServerChannel.open(server.socket)!
    expect(channel.readNow()).toHaveLength(0)
    const large = Buffer.alloc(2_000_000, 'abc')
    expect(channel.write(large)).toBe(true)
    const parts: Buffer[] = []
    for (let size = 0; size < large.length; size += parts.at(-1)!.length) parts.push(channel.read()!)
    expect(Buffer.concat(parts).equals(large)).toBe(true)

    server.signal(server.pid!, 'SIGSTOP')
    const impatient = ServerChannel.open(server.socket, 10)!
    expect(() => impatient.read()).toThrow('for an answer of the server')
    expect(() => impatient.write(large)).toThrow('for the server to read a request')
    impatient.close()

    expect(server.stop()).toBe(true)
    expect(channel.read()).toBeUndefined()
    expect(channel.write(large)).toBe(false)
    channel.close()
    expect(ServerChannel.open(server.socket)).toBeUndefined()
    expect(ServerChannel.open(join(server.folder, 'absent'))).toBeUndefined()
  })

  it('reports a server that exits at its start, or cannot be run', () => {
    const server = newServer()
    const start =
      (program: string, ...args: string[]) =>
      () =>
        server.start(program, args, { isReady: () => false })
    expect(start('/bin/sh', '-c', 'echo no such option; exit 1')).toThrow(
      'Echo did not start: no such option',
    )
    expect(start(join(server.folder, 'absent'))).toThrow(/^Echo does not start: .* cannot run/)
    expect(() => server.signal(0, 'SIGCONT')).toThrow('0 is not the id of a process')
  })

  it('restores the files of a template, and deletes its folder', () => {
    const [server, template] = [newServer(), newFolder()]
    writeFileSync(join(server.data, 'table'), 'first')
    server.saveTo(template)
    for (let run = 0; run < 2; run++) {
      server.restore(template)
      expect(readdirSync(server.data)).toEqual(['table'])
      expect(readFileSync(join(server.data, 'table'), 'utf8')).toBe('first')
      for (const file of ['table', 'other']) writeFileSync(join(server.data, file), 'later')
    }
    server.delete()
    expect(existsSync(server.folder)).toBe(false)
  })

  it('builds a template once, takes that of a faster process, keeps none after an error, and deletes old ones', () => {
    const name = `test-${process.pid}`
    const filled = (key: string, text: string): string =>
      cachedTemplate(name, key, (folder) => writeFileSync(join(folder, 'file'), text))
    const folder = cachedTemplate(name, 'a', (own) => {
      writeFileSync(join(own, 'file'), 'slower')
      filled('a', 'faster')
    })
    const all = (): string[] => readdirSync(join(folder, '..')).filter((one) => one.includes(`${name}-`))
    onTestFinished(() => all().forEach((one) => rmSync(join(folder, '..', one), { recursive: true })))
    expect(readFileSync(join(filled('a', 'later'), 'file'), 'utf8')).toBe('faster')
    expect(() => cachedTemplate(name, 'b', () => JSON.parse('{'))).toThrow(SyntaxError)
    expect(all().filter((one) => statSync(join(folder, '..', one)).isDirectory())).toHaveLength(1)
    utimesSync(folder, 0, 0)
    filled('c', 'new')
    expect(existsSync(folder)).toBe(false)
  })

  it.each<[string, (folder: string) => void]>([
    ['a shorter file', (folder) => writeFileSync(join(folder, 'base/table'), 'ro')],
    ['other bytes', (folder) => writeFileSync(join(folder, 'base/table'), 'ROWS')],
    ['a missing file', (folder) => rmSync(join(folder, 'base/table'))],
    ['a missing empty folder', (folder) => rmSync(join(folder, 'log'), { recursive: true })],
    ['a further file', (folder) => writeFileSync(join(folder, 'pid'), '1')],
    [
      'no files',
      (folder) => ['base', 'log'].forEach((one) => rmSync(join(folder, one), { recursive: true })),
    ],
  ])('builds a template with %s again, and keeps that of a faster process', (what, damage) => {
    const name = `damaged-${process.pid}`
    let builds = 0
    const template = (meanwhile?: () => void): string =>
      cachedTemplate(name, what, (folder) => {
        for (const one of ['base', 'log']) mkdirSync(join(folder, one))
        writeFileSync(join(folder, 'base/table'), `row${++builds}`)
        meanwhile?.()
      })
    const folder = template()
    const server = new InstalledServer({ name: 'test' })
    onTestFinished(() => {
      server.delete()
      for (const one of readdirSync(join(folder, '..')))
        if (one.includes(`${name}-`)) rmSync(join(folder, '..', one), { recursive: true })
    })
    server.restore(template())
    damage(folder)
    template(template)
    server.restore(template())
    expect(readdirSync(server.data)).toEqual(['base', 'log'])
    expect([builds, readFileSync(join(server.data, 'base/table'), 'utf8')]).toEqual([3, 'row3'])
  })

  it('finds installations by their variable and in folders, without duplicates and old versions', () => {
    const place = newFolder()
    const install = (folder: string, version: string): string => {
      mkdirSync(join(place, folder, 'bin'), { recursive: true })
      // A shell writes the file: a process that this one starts meanwhile would inherit it open, and make it busy.
      const script = `printf '#!/bin/sh\\necho "$0 Ver ${version}"\\n' > "$0"; chmod +x "$0"`
      spawnSync('/bin/sh', ['-c', script, join(place, folder, 'bin/toy')], { timeout: 30_000 })
      return join(place, folder)
    }
    const [old, current, next] = [install('7', '1.9'), install('8', '2.0.1'), install('9', '3.1')]
    symlinkSync(join(current, 'bin/toy'), join(place, 'toy'))
    const toys = new Installations({
      name: 'Toy',
      programs: ['toy'],
      variable: 'SEEDBED_TOY',
      oldest: 2,
      folders: () => [old, place, current, next],
    })
    onTestFinished(() => void vi.unstubAllEnvs())
    const versions = (variable: string): string[] => {
      vi.stubEnv('SEEDBED_TOY', variable)
      return Array.from(toys.all(), ({ version }) => version)
    }
    expect(versions('')).toEqual(['2.0.1', '3.1'])
    expect(versions(next)).toEqual(['3.1', '2.0.1'])
    expect(versions('none')).toEqual([])
    expect(() => versions(old)).toThrow(/^SEEDBED_TOY: found Toy 1.9 in .*; expected 2 or later/)
    expect(() => toys.inFolder('toy.server', '/nowhere')).toThrow('there is no Toy server in /nowhere')
  })
})
