import Redis from 'ioredis'

export const programs = ['redis-server']

export async function start({ folder, freePort, spawn }) {
  const port = String(await freePort())
  spawn('redis-server', ['--bind', '127.0.0.1', '--port', port, '--dir', folder])
  const URL = `redis://127.0.0.1:${port}`
  const client = new Redis(URL).on('error', () => {})
  const [, version] = /redis_version:(\S+)/.exec(await client.info())
  client.disconnect()
  return { version: `Redis ${version}`, env: { URL } }
}
