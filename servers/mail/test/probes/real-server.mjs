// Starts Postfix on loopback. It discards all mails and asks no name server. Its master process needs root.
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { once } from 'node:events'
import { connect } from 'node:net'
import { dirname, join } from 'node:path'

export const programs = ['postconf']

export async function start({ folder, freePort, spawn, output, until }) {
  const port = await freePort()
  // The path is relative, so that an unpacked Debian package works too.
  const root = dirname(dirname((await output('sh', ['-c', 'command -v postconf'])).trim()))
  const daemons = join(root, 'lib/postfix/sbin')
  const libraries = dirname(daemons)
  const env = { LD_LIBRARY_PATH: libraries, MAIL_CONFIG: folder }
  chmodSync(folder, 0o755)
  const owned = [
    'data',
    ...'private public incoming active deferred defer bounce hold trace corrupt'.split(' '),
  ]
  for (const name of ['pid', ...owned]) mkdirSync(join(folder, name))
  await output('chown', ['mail', ...owned])
  const settings = {
    compatibility_level: '3.6',
    myhostname: 'mail',
    mydomain: 'example.com',
    mail_owner: 'mail',
    setgid_group: 'daemon',
    queue_directory: folder,
    data_directory: join(folder, 'data'),
    meta_directory: folder,
    daemon_directory: daemons,
    shlib_directory: libraries,
    import_environment: 'MAIL_CONFIG LD_LIBRARY_PATH',
    inet_interfaces: '127.0.0.1',
    inet_protocols: 'ipv4',
    mynetworks: '127.0.0.1/32',
    mydestination: '',
    alias_maps: '',
    default_transport: 'discard',
    local_transport: 'discard',
    smtpd_peername_lookup: 'no',
    smtpd_banner: '$myhostname ESMTP',
  }
  const lines = Object.entries(settings).map(([name, value]) => `${name} = ${value}\n`)
  writeFileSync(join(folder, 'main.cf'), lines.join(''))
  const services = [
    `127.0.0.1:${port} inet n - n - - smtpd`,
    'cleanup unix n - n - 0 cleanup',
    'qmgr unix n - n 300 1 qmgr',
    'rewrite unix - - n - - trivial-rewrite',
    ...['bounce', 'defer', 'trace'].map((name) => `${name} unix - - n - 0 bounce`),
    ...['discard', 'proxymap'].map((name) => `${name} unix - - n - - ${name}`),
  ]
  writeFileSync(join(folder, 'master.cf'), `${services.join('\n')}\n`)
  spawn(join(daemons, 'master'), ['-d'], env)
  await until(async () => {
    const socket = connect(port, '127.0.0.1')
    await once(socket, 'data', { signal: AbortSignal.timeout(5000) }).finally(() => socket.destroy())
    return true
  })
  const version = (await output('postconf', ['-dh', 'mail_version'], env)).trim()
  return { version: `Postfix ${version}`, env: { URL: `smtp://127.0.0.1:${port}` } }
}
