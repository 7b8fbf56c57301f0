// Starts etcd and an API server; cluster.cjs adds the controllers for their probes. With RECORD_FIELDS=true, it also writes fields.ts again.
import { generateKeyPairSync } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { get } from 'node:https'

export const programs = ['etcd', 'kube-apiserver', 'kube-controller-manager']

export async function start({ folder, freePort, spawn, output, until }) {
  const [etcd, peer] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`]
  const port = await freePort()
  const [key, tokens, certificate] = ['key.pem', 'tokens.csv', 'apiserver.crt'].map((name) =>
    join(folder, name),
  )
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(key, privateKey.export({ type: 'sec1', format: 'pem' }))
  writeFileSync(tokens, 'probes,admin,1,system:masters\n')
  spawn('etcd', [
    `--listen-client-urls=${etcd}`,
    `--advertise-client-urls=${etcd}`,
    `--listen-peer-urls=${peer}`,
    '--unsafe-no-fsync',
  ])
  spawn('kube-apiserver', [
    ...[`--etcd-servers=${etcd}`, `--cert-dir=${folder}`, `--token-auth-file=${tokens}`],
    ...['--bind-address=127.0.0.1', '--advertise-address=127.0.0.1', `--secure-port=${port}`],
    ...[`--service-account-key-file=${key}`, `--service-account-signing-key-file=${key}`],
    ...['--service-account-issuer=probes', '--service-cluster-ip-range=10.96.0.0/16'],
    // Without controllers, namespaces have no service account.
    ...[
      '--disable-admission-plugins=ServiceAccount',
      '--endpoint-reconciler-type=none',
      '--allow-privileged',
    ],
  ])
  const [server, config] = [`https://127.0.0.1:${port}`, join(folder, 'kubeconfig')]
  writeFileSync(
    config,
    JSON.stringify({
      ...{ apiVersion: 'v1', kind: 'Config', 'current-context': 'probes' },
      clusters: [{ name: 'probes', cluster: { server, 'certificate-authority': certificate } }],
      users: [{ name: 'probes', user: { token: 'probes' } }],
      contexts: [{ name: 'probes', context: { cluster: 'probes', user: 'probes' } }],
    }),
  )
  const env = {
    URL: server,
    TOKEN: 'probes',
    NODE_EXTRA_CA_CERTS: certificate,
    CONTROLLERS_KUBECONFIG: config,
  }
  const isReady = () =>
    new Promise((resolve, reject) => {
      const options = { ca: readFileSync(certificate), headers: { authorization: 'Bearer probes' } }
      get(`${env.URL}/readyz`, options, (reply) => resolve(reply.resume().statusCode === 200)).on(
        'error',
        reject,
      )
    })
  await until(isReady)
  if (process.env.RECORD_FIELDS)
    await output(process.execPath, [fileURLToPath(new URL('record-fields.cjs', import.meta.url))], env)
  return { version: (await output('kube-apiserver', ['--version'])).trim(), env }
}
