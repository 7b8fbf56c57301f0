import net from 'node:net'
import { expect, it } from 'vitest'
import type { RealTransport } from 'seedbed/real'
import { localNodes } from '../tools/real/nodes.js'

const idle = () => ({ serve() {} })

it('a frame of 1.0 is logged with the step to take', async () => {
  const { start, ports, logs } = await localNodes()
  await start('a', idle)
  net
    .connect(ports.a, '127.0.0.1')
    .on('error', String)
    .resume()
    .end(Buffer.from([1, 0, 0, 0, 0, 0, 0, 0, 0]))
  await expect.poll(() => logs.join(), { timeout: 60_000 }).toContain('upgrade them together')
})

it('so is a message of 1.0 from a transport of the user', async () => {
  const { start, logs } = await localNodes()
  const transport: RealTransport = {
    start: (receive) => void receive('b', Buffer.from('{}')),
    send() {},
    stop() {},
  }
  await start('a', idle, { transport })
  expect(logs.join()).toContain('upgrade them together')
})

it('a client without ca learns how to trust the public authorities', async () => {
  const { start } = await localNodes()
  await expect(start('c1', idle, { tls: {} })).rejects.toThrow('ca: tls.rootCertificates')
})
