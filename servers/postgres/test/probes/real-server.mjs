import { chmodSync } from 'node:fs'
import pg from 'pg'

export const programs = ['initdb', 'postgres']

export async function start({ folder, freePort, spawn, output, until }) {
  const port = String(await freePort())
  // PostgreSQL refuses to run as root.
  const [first, ...asUser] = process.getuid() === 0 ? ['setpriv', '--reuid', 'postgres'] : ['env']
  chmodSync(folder, 0o777)
  const data = `${folder}/data`
  await output(first, [...asUser, 'initdb', '-A', 'trust', '-U', 'postgres', data])
  const settings = ['-h', '127.0.0.1', '-p', port, '-k', data, '-c', 'timezone=UTC']
  spawn(first, [...asUser, 'postgres', '-D', data, ...settings])
  const URL = `postgres://postgres@127.0.0.1:${port}/postgres`
  const pool = new pg.Pool({ connectionString: URL })
  const { rows } = await until(() => pool.query('SHOW server_version'))
  await pool.end()
  return { version: `PostgreSQL ${rows[0].server_version.split(' ')[0]}`, env: { URL } }
}
