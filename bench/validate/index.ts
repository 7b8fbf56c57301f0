import { readFileSync, writeFileSync } from 'node:fs'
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

/** The sections of the page. Each compares published figures or formulas with the results of the protocols in this package. */
const sections: readonly (() => Promise<Section>)[] = [
  electionSection,
  commandSection,
  zabSection,
  chainSection,
  abdSection,
  pbsSection,
  ringSection,
  gossipSection,
  lockSection,
  zookeeperSection,
  queueLogSection,
  waitSection,
  failureSection,
  queueSection,
  retrySection,
  balancerSection,
  cacheSection,
  commitSection,
  outboxSection,
  checkBackSection,
  orchestratorSection,
  limitsSection,
  meshSection,
  replicaSetSection,
  deploymentSection,
  streamSection,
  byzantineSection,
  proofOfWorkSection,
  fileSystemSection,
]

const PAGE = 'bench/measured/validation.md'

const head = `# Validation: all tables

\`npm run bench -- validate\` runs the protocols of this package, compares the results with published figures and formulas, and writes this page. The seeds are
fixed, so the page is the same on every machine.
`

const nameOf = ({ name }: () => unknown): string => name.replace(/Section$/, '')
/** The sections to measure again. Default: all. The others keep their text. */
const asked = process.argv.slice(2)
const names = sections.map(nameOf)
const unknown = asked.find((name) => !names.includes(name))
if (unknown !== undefined) {
  process.stderr.write(`validate: "${unknown}" is not a section; they are ${names.join(', ')}\n`)
  process.exit(2)
}

const kept =
  asked.length === 0
    ? []
    : readFileSync(PAGE, 'utf8')
        .split(/^(?=## )/m)
        .slice(1)
/** The text of each section, by its heading. */
const parts = new Map(kept.map((text) => [text.slice(0, text.indexOf('\n')), text]))
for (const section of sections.filter((one) => asked.length === 0 || asked.includes(nameOf(one)))) {
  const { title, body, pictures = {} } = await section()
  parts.set(`## ${title}`, `## ${title}\n\n${body}\n`)
  for (const [name, picture] of Object.entries(pictures)) writeFileSync(`bench/measured/${name}`, picture)
  process.stderr.write(`${title}: done\n`)
}
writeFileSync(PAGE, (await format(PAGE, [head, ...parts.values()].join('\n'))).code)
process.stderr.write(`written: ${PAGE}\n`)
