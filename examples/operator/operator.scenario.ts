import { callers, nemesis, scenario, seconds, type Check, type RunView } from 'seedbed'
import { keepsDependents, kubeconfig, kubernetes, resourcesIn } from 'seedbed/kubernetes'
import { client, programs } from 'seedbed/node'

const DATABASES = 'http://kubernetes:6443/apis/example.com/v1/namespaces/default/databases'

interface Request {
  readonly name: string
  readonly method: string
}

/** Creates a database, or deletes it and waits until it is gone. */
const manage = client(async ({ name, method }: Request) => {
  if (method === 'POST') {
    const body = JSON.stringify({ apiVersion: 'example.com/v1', kind: 'Database', metadata: { name } })
    return (await fetch(DATABASES, { method, body })).status
  }
  await fetch(`${DATABASES}/${name}`, { method })
  while ((await fetch(`${DATABASES}/${name}`)).status !== 404)
    await new Promise((resolve) => setTimeout(resolve, 1000))
  return 404
})

/** Returns what the operator has not done. */
function undone(run: RunView): string | undefined {
  const volumes = new Set(
    resourcesIn(run, 'persistentvolumeclaims').map(({ metadata }) => metadata.ownerReferences?.[0]?.uid),
  )
  for (const { metadata } of resourcesIn(run, 'databases.example.com')) {
    if (metadata.deletionTimestamp !== undefined) return `database ${metadata.name} is still being deleted`
    if (!volumes.has(metadata.uid)) return `database ${metadata.name} has no volume`
  }
  return undefined
}

const finishesItsWork: Check = {
  name: 'finishes-its-work',
  fairPhase: seconds(30),
  monitor: (run) => ({
    waits: () => undone(run) !== undefined,
    end() {
      const message = undone(run)
      return message === undefined ? { verdict: 'pass' } : { verdict: 'fail', message }
    },
  }),
}

/**
 * Databases are deleted, and others with the same name are created, while the operator crashes. `--set mistake=` selects a mistake:
 *
 * - `by-name`: after a restart, the operator reads an outdated list in which an earlier database is being deleted, and deletes the volume of the new one (K8SPSMDB-430).
 * - `half-done`: it crashes between two changes, and later checks only the first (rabbitmq/cluster-operator#782).
 * - `missed-mark`: it is down when a database is marked for deletion, and waits for a change that never comes (instaclustr/cassandra-operator#398).
 */
export default scenario({
  name: 'operator',
  parameters: { mistake: 'by-name' },
  choices: { mistake: ['by-name', 'half-done', 'missed-mark', 'none'] },
  build: ({ mistake }) => ({
    servers: programs(
      { kubernetes: kubernetes(), operator: { file: './operator.js', ...kubeconfig('kubernetes') } },
      { env: { MISTAKE: mistake } },
    ),
    clients: callers(manage, {
      requests: 20,
      // Of three databases, one stays.
      request: ({ client: name, n }): Request =>
        n % 3 === 0
          ? { name: `${name}-${n}`, method: 'POST' }
          : { name, method: n % 3 === 1 ? 'POST' : 'DELETE' },
    }),
    faults: nemesis({ only: ['crash'], nodes: ['operator'], restartAfter: 500 }),
    duration: seconds(20),
    checks: [keepsDependents(), finishesItsWork],
  }),
})
