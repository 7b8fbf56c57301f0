// An ordinary operator: each `Database` gets a volume. A finalizer delays the deletion of the database until its volume is deleted. MISTAKE selects one of three mistakes
// that were found in published operators.
import { CoreV1Api, CustomObjectsApi, KubeConfig, makeInformer } from '@kubernetes/client-node'

const { MISTAKE } = process.env
const config = new KubeConfig()
config.loadFromDefault()
const core = config.makeApiClient(CoreV1Api)
const custom = config.makeApiClient(CustomObjectsApi)

const namespace = 'default'
const databases = { group: 'example.com', version: 'v1', namespace, plural: 'databases' }
const FINALIZER = 'example.com/volume'

/** Accepts an answer with this status as a success. */
const unless = (code) => (error) => {
  if (error.code !== code) throw error
}

const ownerOf = (volume) => volume?.metadata.ownerReferences[0].uid

async function provide({ metadata }) {
  const { name, uid } = metadata
  // The informer may be behind. A database that has been deleted must not get its volume back.
  const database = await custom.getNamespacedCustomObject({ ...databases, name }).catch(unless(404))
  if (database?.metadata.uid !== uid || database.metadata.deletionTimestamp) return
  if (!database.metadata.finalizers?.includes(FINALIZER)) {
    database.metadata.finalizers = [FINALIZER]
    await custom.replaceNamespacedCustomObject({ ...databases, name, body: database })
  }
  // The finalizer does not prove that the volume exists: the operator may have crashed in between.
  else if (MISTAKE === 'half-done') return
  // If the database is already gone, the cluster deletes the volume again.
  const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Database', name, uid }]
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } }
  const body = { metadata: { name: `${name}-data`, ownerReferences }, spec }
  await core.createNamespacedPersistentVolumeClaim({ namespace, body }).catch(unless(409))
  const volume = await core.readNamespacedPersistentVolumeClaim({ name: body.metadata.name, namespace })
  if (ownerOf(volume) !== uid) throw new Error('the volume of an earlier database still exists')
}

async function cleanUp(database) {
  const { name, uid } = database.metadata
  const volume = { name: `${name}-data`, namespace }
  const found = await core.readNamespacedPersistentVolumeClaim(volume).catch(unless(404))
  // A new database with the same name may already use a volume with the same name.
  const isOwn = ownerOf(found) === uid || MISTAKE === 'by-name'
  if (found && isOwn) await core.deleteNamespacedPersistentVolumeClaim(volume).catch(unless(404))
  database.metadata.finalizers = []
  await custom.replaceNamespacedCustomObject({ ...databases, name, body: database }).catch(unless(404))
}

/** The last step of the work on each database. Two steps on the same one must not overlap. */
const steps = new Map()

/** Handles the current state of a database after the steps before, and tries again after an error. */
function reconcile(name) {
  const step = async () => {
    const database = informer.get(name, namespace)
    if (!database) return
    try {
      await (database.metadata.deletionTimestamp ? cleanUp(database) : provide(database))
    } catch (error) {
      console.log(`${name}: ${error.message.split('\n')[0]}`)
      setTimeout(() => reconcile(name), 1000)
    }
  }
  steps.set(name, (steps.get(name) ?? Promise.resolve()).then(step))
}

// Version 0 accepts a list from the cache of any API server, as many operators do.
const list = () => custom.listNamespacedCustomObject({ ...databases, resourceVersion: '0' })
const informer = makeInformer(config, '/apis/example.com/v1/namespaces/default/databases', list)
informer.on('add', ({ metadata }) => {
  // A database may have been marked for deletion while the operator was down.
  if (MISTAKE !== 'missed-mark' || !metadata.deletionTimestamp) reconcile(metadata.name)
})
informer.on('update', ({ metadata }) => reconcile(metadata.name))
informer.on('error', () => setTimeout(() => informer.start(), 1000))
void informer.start()
