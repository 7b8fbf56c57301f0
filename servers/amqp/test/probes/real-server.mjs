// Starts one RabbitMQ node without plugins. It and Erlang's port mapper listen on loopback only.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import amqp from 'amqplib'

export const programs = ['rabbitmq-server', 'epmd']

export async function start({ folder, freePort, spawn, until }) {
  const [port, distribution, mapper] = [await freePort(), await freePort(), await freePort()].map(String)
  const config = join(folder, 'rabbitmq.conf')
  writeFileSync(config, `listeners.tcp.1 = 127.0.0.1:${port}\ndistribution.listener.interface = 127.0.0.1\n`)
  const env = {
    HOME: folder,
    ERL_EPMD_ADDRESS: '127.0.0.1',
    ERL_EPMD_PORT: mapper,
    // Erlang would start the port mapper as a daemon, which outlives this command.
    ERL_AFLAGS: '-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}',
    RABBITMQ_NODENAME: 'probes@localhost',
    RABBITMQ_DIST_PORT: distribution,
    RABBITMQ_CONFIG_FILE: config,
    RABBITMQ_ENABLED_PLUGINS_FILE: join(folder, 'plugins'),
    RABBITMQ_MNESIA_BASE: join(folder, 'data'),
    RABBITMQ_LOG_BASE: folder,
    RABBITMQ_LOGS: '-',
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: '+sbwt none +sbwtdcpu none +sbwtdio none',
  }
  spawn('epmd', [], env)
  spawn('rabbitmq-server', [], env)
  const URL = `amqp://127.0.0.1:${port}`
  const client = await until(() => amqp.connect(URL))
  const { version } = client.connection.serverProperties
  await client.close()
  return { version: `RabbitMQ ${version}`, env: { URL } }
}
