// Starts MongoDB as a replica set of one member, which has transactions and change streams.
import { MongoClient } from 'mongodb'

export const programs = ['mongod']

export async function start({ folder, freePort, spawn, until }) {
  const port = String(await freePort())
  const address = ['--bind_ip', '127.0.0.1', '--port', port, '--nounixsocket']
  spawn('mongod', [...address, '--dbpath', folder, '--replSet', 'rs0', '--wiredTigerCacheSizeGB', '0.25'])
  const URL = `mongodb://127.0.0.1:${port}/?directConnection=true`
  const client = await until(() => new MongoClient(URL, { serverSelectionTimeoutMS: 500 }).connect())
  const admin = client.db('admin')
  await admin.command({ replSetInitiate: { _id: 'rs0', members: [{ _id: 0, host: `127.0.0.1:${port}` }] } })
  await until(async () => (await admin.command({ hello: 1 })).isWritablePrimary)
  const { version } = await admin.command({ buildInfo: 1 })
  await client.close()
  return { version: `MongoDB ${version}`, env: { URL } }
}
