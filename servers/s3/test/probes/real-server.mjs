// Starts MinIO, a server with the interface of S3, without its console and its update check.
import { join } from 'node:path'

export const programs = ['minio']

export async function start({ folder, freePort, spawn, output, until }) {
  const address = `127.0.0.1:${await freePort()}`
  spawn(
    'minio',
    ['server', join(folder, 'data'), '--address', address, '--certs-dir', join(folder, 'certs'), '--quiet'],
    {
      HOME: folder,
      MINIO_UPDATE: 'off',
      MINIO_BROWSER: 'off',
      MINIO_CALLHOME_ENABLE: 'off',
      MINIO_ROOT_USER: 'seedbed',
      MINIO_ROOT_PASSWORD: 'seedbed-probes',
    },
  )
  const URL = `http://${address}`
  await until(async () => (await fetch(`${URL}/minio/health/cluster`)).ok)
  const [, version] = /version (\S+)/.exec(await output('minio', ['--version'], { HOME: folder }))
  return { version: `MinIO ${version}`, env: { URL, MINIO: 'true' } }
}
