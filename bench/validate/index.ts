import { writeFileSync } from 'node:fs'
import { format } from 'oxfmt'
import { abdSection } from './abd.js'
import { balancerSection } from './balancer.js'
import { byzantineSection } from './byzantine.js'
import { cacheSection } from './cache.js'
import { chainSection } from './chain.js'
import { checkBackSection } from './check-backs.js'
import { commandSection } from './command.js'
import { commitSection } from './commit.js'
import { deploymentSection } from './deployments.js'
import { electionSection } from './election.js'
import { failureSection } from './failure.js'
import { fileSystemSection } from './file-system.js'
import { gossipSection } from './gossip.js'
import { meshSection } from './mesh.js'
import { outboxSection } from './outbox.js'
import { limitsSection } from './orchestrator-limits.js'
import { orchestratorSection } from './orchestrator.js'
import { pbsSection } from './pbs.js'
import { lockSection } from './lock.js'
import { proofOfWorkSection } from './proof-of-work.js'
import { queueLogSection } from './queue-log.js'
import { queueSection } from './queue.js'
import { retrySection } from './retry.js'
import { replicaSetSection } from './replica-set.js'
import { ringSection } from './ring.js'
import type { Section } from './section.js'
import { streamSection } from './stream.js'
import { waitSection } from './wait.js'
import { zookeeperSection } from './zookeeper.js'
import { zabSection } from './zab.js'

/** The sections of each page, by the folder of its protocol. Each compares published figures or formulas with the results of simulations. */
const pages: Readonly<Record<string, readonly (() => Promise<Section>)[]>> = {
  raft: [electionSection],
  'replicated-log': [commandSection],
  zab: [zabSection],
  'chain-replication': [chainSection],
  'abd-register': [abdSection],
  'quorum-store': [pbsSection, ringSection],
  gossip: [gossipSection],
  locks: [lockSection],
  zookeeper: [zookeeperSection],
  'partitioned-log': [queueLogSection],
  'commit-wait': [waitSection],
  'failure-detection': [failureSection],
  service: [queueSection],
  retry: [retrySection],
  'load-balancer': [balancerSection],
  cache: [cacheSection],
  'atomic-commit': [commitSection],
  outbox: [outboxSection, checkBackSection],
  orchestrator: [orchestratorSection, limitsSection, deploymentSection],
  mesh: [meshSection],
  'replica-set': [replicaSetSection],
  stream: [streamSection],
  byzantine: [byzantineSection],
  'proof-of-work': [proofOfWorkSection],
  'file-system': [fileSystemSection],
}

/** The pages to measure again. Default: all. */
const asked = process.argv.slice(2)
const folders = Object.keys(pages)
const unknown = asked.find((name) => !folders.includes(name))
if (unknown !== undefined) {
  process.stderr.write(`validate: "${unknown}" has no page. Use one of: ${folders.join(', ')}\n`)
  process.exit(2)
}

for (const folder of asked.length === 0 ? folders : asked) {
  const parts = [
    `# Validation of \`${folder}\``,
    `\`npm run bench -- validate ${folder}\` compares the protocol with published figures and formulas, and writes this page. [Its seeds are fixed](../../docs/explanations/validation.md).`,
  ]
  for (const section of pages[folder]) {
    const { title, body, pictures = {} } = await section()
    parts.push(`## ${title}`, body)
    for (const [name, picture] of Object.entries(pictures)) writeFileSync(`docs/pictures/${name}`, picture)
  }
  const page = `protocols/${folder}/validation.md`
  writeFileSync(page, (await format(page, parts.join('\n\n'))).code)
  process.stderr.write(`written: ${page}\n`)
}
