const AntiEtcd = require('antietcd')

const { NAME, PEER_NAMES, STALE } = process.env
const cluster = [NAME, ...PEER_NAMES.split(',')].map((id) => `${id}=http://${id}:7000`).join()
const db = new AntiEtcd({
  port: 7000,
  node_id: NAME,
  cluster,
  cluster_key: 'k',
  stale_read: STALE === 'true',
})
void db.start()

exports.db = db
exports.put = async ({ key, value }) => void (await db.put({ key: btoa(key), value: btoa(value) }))
exports.get = async ({ key }) => (await db.range({ key: btoa(key) })).kvs.map(({ value }) => atob(value))[0]
