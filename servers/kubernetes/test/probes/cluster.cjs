// What a real API server lacks for the probes of controllers: the controllers, and a node. A simulation has both.
const { spawn } = require('node:child_process')
const { del, get, post, sleep, strat, N } = require('./api.cjs')

const CONTROLLERS =
  'garbagecollector,namespace,deployment,replicaset,statefulset,job,ttl-after-finished,pvc-protection,pv-protection'

/** Does for a pod what the scheduler and the kubelet do, with about the times of the simulation. */
async function advance({ metadata, spec, status }) {
  const { name, namespace, uid, deletionTimestamp, ownerReferences = [] } = metadata
  const path = N(namespace, `pods/${name}`)
  const after = (ms, act) => sleep(ms).then(act)
  const setStatus = (phase, ready) =>
    strat(`${path}/status`, {
      metadata: { uid },
      status: {
        phase,
        conditions: [{ type: 'Ready', status: ready, lastTransitionTime: new Date().toISOString() }],
      },
    })
  if (deletionTimestamp) {
    if (/Pending|Running/.test(status.phase)) await after(500, () => setStatus('Failed', 'False'))
    await del(path, { gracePeriodSeconds: 0, preconditions: { uid } })
  } else if (spec.schedulingGates) return
  else if (!spec.nodeName) await post(`${path}/binding`, { metadata: { name }, target: { name: 'node-1' } })
  else if (status.phase === 'Pending') await after(700, () => setStatus('Running', 'True'))
  else if (status.phase === 'Running' && ownerReferences.some(({ kind }) => kind === 'Job'))
    await after(1800, () => setStatus(spec.activeDeadlineSeconds ? 'Failed' : 'Succeeded', 'False'))
}

async function runNode() {
  const seen = new Set()
  for (;;) {
    const { items } = await get('/api/v1/pods')
    for (const pod of items) {
      const { metadata, spec, status } = pod
      const state = [
        metadata.uid,
        metadata.deletionTimestamp,
        spec.nodeName,
        spec.schedulingGates,
        status.phase,
      ]
      if (!seen.has(String(state))) void advance(pod)
      seen.add(String(state))
    }
    await sleep(200)
  }
}

/** Starts both, if the probes run against a real server. They end with this program. */
async function startCluster() {
  const { CONTROLLERS_KUBECONFIG: config } = process.env
  if (config === undefined) return
  const options = [`--kubeconfig=${config}`, `--controllers=${CONTROLLERS}`]
  const child = spawn('kube-controller-manager', [...options, '--secure-port=0', '--leader-elect=false'], {
    stdio: 'ignore',
  })
  process.on('exit', () => child.kill('SIGKILL'))
  void runNode()
  await sleep(10_000)
}

module.exports = { startCluster }
