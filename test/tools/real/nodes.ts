import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { ProcessFactory } from 'seedbed'
import { type RealNode, type RealNodeOptions, startNode } from 'seedbed/real'
import { findFreePorts } from '../../../src/tools/cli/real/server-process.js'

/** Returns the means to start the nodes a, b and c1 on loopback. They stop at the end of the test. */
export async function localNodes() {
  const root = mkdtempSync(join(tmpdir(), 'real-'))
  const [a, b, c] = await findFreePorts(3)
  const [nodes, logs]: [RealNode[], string[]] = [[], []]
  onTestFinished(async () => {
    await Promise.allSettled(nodes.map((node) => node.stop()))
    rmSync(root, { recursive: true })
  })
  async function start(
    id: string,
    process: ProcessFactory,
    options: Partial<RealNodeOptions> = {},
  ): Promise<RealNode> {
    const node = await startNode(process, {
      id,
      servers: { a, b },
      clients: ['c1'],
      folder: join(root, id),
      log: (text) => void logs.push(text),
      ...options,
    })
    node.stopped.catch(() => undefined)
    nodes.push(node)
    return node
  }
  return { start, root, logs, ports: { a, b, c } }
}
