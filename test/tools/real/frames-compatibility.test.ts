// The fixture has the header and the content of each frame that a server and a guest of 2834dd13 have sent for one call.
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import net from 'node:net'
import { crc32 } from 'node:zlib'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { Env } from 'seedbed'
import type { RealTransport } from 'seedbed/real'
import { localNodes } from './nodes.js'

const recorded: Record<string, [header: string, content: string][]> = JSON.parse(
  readFileSync(new URL('fixtures/frames-2834dd13.json', import.meta.url), 'utf8'),
)
/** The first line of a greeting or a message, as 2834dd13 reads it. */
const HEADER = /^([mg]) (~?[\da-f]{12}) (\d+) (\d+) ([\da-f]*)$/

/** Returns the greetings and messages in the bytes of a connection, by the rules of 2834dd13. */
function read(bytes: Buffer) {
  const found = []
  for (
    let end;
    bytes.length >= 9 && bytes.length >= (end = 9 + bytes.readUInt32BE(1));
    bytes = bytes.subarray(end)
  ) {
    const content = bytes.subarray(9, end)
    expect([bytes[0], bytes.readUInt32BE(5)]).toEqual([2, crc32(content)])
    const [line, text] = content.toString().split('\n')
    if (line === '' || line === 'a>b') continue
    const [, kind, start, version, , to] = HEADER.exec(line)!
    found.push({ kind, start, version: Number(version), to, content: JSON.parse(text) })
  }
  return found
}

it.each([
  ['server', 'b', ''],
  ['guest', 'web~5547b2367b3a', '5547b2367b3a'],
])('a real node is wire-compatible with a %s of an older release (2834dd13)', async (role, name, to) => {
  const { start, ports } = await localNodes()
  const chunks: Buffer[] = []
  const collect = (socket: net.Socket) =>
    socket.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', String)
  const b = net.createServer(collect)
  if (role === 'server') await once(b.listen(ports.b, '127.0.0.1'), 'listening')
  onTestFinished(() => void b.close())
  await start('a', (env: Env) => ({ peers: env.peers, serve: (...given: unknown[]) => given }))
  const frames = recorded[role].flatMap(([header, text]) => [Buffer.from(header, 'hex'), Buffer.from(text)])
  collect(net.connect(ports.a, '127.0.0.1')).write(Buffer.concat(frames))

  const all = () => read(Buffer.concat(chunks))
  const index = await vi.waitUntil(() => all().findIndex(({ kind }) => kind === 'm') + 1, { timeout: 30_000 })
  const [greeting, reply] = all().slice(index - 2)
  const { id, body } = read(Buffer.concat(frames.slice(2)))[1].content
  expect(reply).toMatchObject({ to, content: { type: 'seedbed/reply', id, body: [body, name, 'order-1'] } })
  expect(greeting).toMatchObject({ kind: 'g', start: reply.start, version: reply.version, to })
  expect(greeting.content).toMatchObject({
    isServer: true,
    disk: expect.stringMatching(/^[\da-f]{8}-1-[\da-f]{8}$/),
    since: 0,
    list: { names: ['a', 'b'], isFirst: false },
    servers: { a: greeting.content.disk, ...(role === 'server' && { b: 'd3f89aef-1-be721f73' }) },
    clients: {},
    seen: role === 'server' ? ['e59d01051753', 1, false] : '~u',
    objection: '~u',
  })
})

const idle = () => ({ serve() {} })

it('logs the upgrade step for a frame of 1.0', async () => {
  const { start, ports, logs } = await localNodes()
  await start('a', idle)
  net
    .connect(ports.a, '127.0.0.1')
    .on('error', String)
    .resume()
    .end(Buffer.from([1, 0, 0, 0, 0, 0, 0, 0, 0]))
  await expect.poll(() => logs.join(), { timeout: 60_000 }).toContain('upgrade them together')
})

it('logs the upgrade step for a message of 1.0 from a custom transport', async () => {
  const { start, logs } = await localNodes()
  const transport: RealTransport = {
    start: (receive) => void receive('b', Buffer.from('{}')),
    send() {},
    stop() {},
  }
  await start('a', idle, { transport })
  expect(logs.join()).toContain('upgrade them together')
})
