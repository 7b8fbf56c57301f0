import { at, type Check, type Fault, type MessageView, type NodeView, run, scenario, services } from 'seedbed'
import { constant } from 'seedbed/network'
import {
  dataNode,
  type DataRequest,
  fileClient,
  type FileOperation,
  type FileRecord,
  nameNode,
} from 'seedbed/protocols/file-system'
import { meanOf, type Row, type Section, table } from './section.js'

/** Measures writes through pipelines, and how soon lost replicas are replaced. */
export async function fileSystemSection(): Promise<Section> {
  const delays: Row[] = []
  for (const nodes of [1, 3, 5])
    delays.push({
      what: nodes === 1 ? '1 data node' : `${nodes} data nodes`,
      published: 2 * nodes,
      measured: meanOf((await watch(nodes, nodes, 50)).confirmed.map((ms) => ms / LATENCY)),
      sample: '50 values',
      within: 0.001,
    })
  const copies: Row[] = []
  const detected: number[] = []
  for (const others of [3, 5, 9]) {
    const { heard, copied } = await watch(others + 1, 3, 400, [at(KILLED).crash('data-1').until(DURATION)])
    const takes = (copied.at(-1)! - copied[0]) / 1_000 + 3
    detected.push((copied[0] - heard) / 1_000)
    copies.push({
      what: `${copied.length} blocks, ${others} nodes`,
      published: 3 * Math.ceil(copied.length / (2 * others)),
      measured: { value: takes, low: takes, high: takes },
      sample: '1 crash',
      within: 0.05,
    })
  }
  return {
    title: 'Distributed file system',
    body: [
      pipelineText,
      table(delays, '', 0, 'expected'),
      copiesText,
      table(copies, ' s', 1, 'expected'),
      `The first copies ended ${Math.min(...detected).toFixed(1)} s after the last heartbeat.`,
    ].join('\n\n'),
  }
}

const pipelineText = `**Delays until a value is confirmed.** It passes all data nodes of the pipeline, and the confirmation takes the same way back. Bound: 0.1 %.`

const copiesText = `**How long it takes to replace the replicas of a crashed data node.** After 630 s without a heartbeat, the others copy its blocks. Each one sends 2 blocks every 3 s, so B blocks on N nodes take at least 3 · ⌈B/(2N)⌉ s. Bound: 5 %.`

const LATENCY = 10
const KILLED = 200_000
const DURATION = 1_500_000

/** Writes files with one value each. Returns how long each write took, the last heartbeat of data-1, and the times of all copies, ms. */
async function watch(nodes: number, replication: number, files: number, faults: readonly Fault[] = []) {
  const dataNodes = Array.from({ length: nodes }, (_, n) => `data-${n + 1}`)
  const confirmed: number[] = []
  const copied: number[] = []
  let heard = 0
  const looks: Check = {
    name: 'looks-on',
    monitor(view) {
      let begun = 0
      let seen = 0
      return {
        sent({ from, body }: MessageView<DataRequest | null>) {
          if (from === 'c1' && body?.type === 'write') begun = view.now()
          return undefined
        },
        received({ from, to, body }: MessageView<{ readonly type?: string; readonly failed?: null } | null>) {
          if (to === 'c1' && body?.failed === null) confirmed.push(view.now() - begun)
          if (from === 'data-1' && body?.type === 'heartbeat' && view.now() < DURATION) heard = view.now()
          return undefined
        },
        wrote(node: NodeView) {
          const records = node.readDisk<FileRecord>('files')
          if (view.now() > KILLED) for (let n = seen; n < records.length; n++) copied.push(view.now())
          seen = Math.max(seen, records.length)
          return undefined
        },
      }
    },
  }
  const trial = scenario({
    name: 'files',
    servers: services({
      'name-node': nameNode({ dataNodes, replication }),
      ...Object.fromEntries(dataNodes.map((node) => [node, dataNode()])),
    }),
    clients: {
      count: 1,
      process: fileClient(),
      workload: { draw: () => [], probe: () => ({ f: 'read', file: 'f0' }) },
    },
    network: { latency: constant(LATENCY) },
    duration: faults.length === 0 ? KILLED : DURATION,
    limits: { events: 1e7, virtualMs: 1e12 },
    checks: [looks],
  })
  const operations = Array.from({ length: files }, (_, id) => {
    const input: FileOperation = { f: 'append', file: `f${id}`, values: ['a'], pause: 0 }
    return { id, client: 'c1', at: id * 400, input }
  })
  await run(trial, { seed: 1, plan: { operations, faults } })
  return { confirmed, copied, heard }
}
