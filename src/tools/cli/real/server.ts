/** The process of one server of `seedbed real`. */
import { type RealNodeOptions, startNode } from 'seedbed/real'
import { loadScenarioOptions, type ScenarioArguments } from './parts.js'

// Exit if the parent is killed before it can stop its servers.
process.on('disconnect', () => process.exit())
if (!process.connected) process.exit()

const [name, source, options] = JSON.parse(process.argv[2]) as [string, ScenarioArguments, RealNodeOptions]
const { servers } = await loadScenarioOptions(name, source)
const log = (text: string, data: unknown = ''): unknown =>
  text.startsWith('cannot reach') || console.error('%s', `${options.id}: ${text}`, data)
const node = await startNode(servers.process, { ...options, log })
process.send!('started')
await node.stopped
