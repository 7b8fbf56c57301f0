import { lesson } from 'seedbed/lab'
import { twoCopies } from './first-systems.js'
import { get, HOP, put } from './systems.js'

export default lesson(
  { title: 'Why copies disagree', ...twoCopies(false), views: ['state', 'groups'] },
  async (sim, say) => {
    const [n1, n2] = sim.servers
    const values = (): string => sim.servers.map(({ process }) => process?.copy.value.x).join(' ')
    await say(
      'One server is useless while it is crashed. So two servers keep a copy of x each; such copies are called replicas. c1 talks to n1, and c2 talks to n2.',
      () => values() === '0 0',
    )
    sim.request('c1', put(1))
    await sim.advance(HOP)
    await say(
      'c1 writes x=1. n1 saves it, says "ok", and sends a copy to n2. It sets a timer to repeat that. The version counts the writes. For a moment, the replicas disagree.',
      () => values() === '1 0',
    )
    await sim.advance(HOP)
    await say(
      'n2 saves the copy. It answers with an acknowledgement, "ack" for short, so that n1 knows that the copy has arrived.',
      () => values() === '1 1' && sim.messages({ type: 'ack' }).length === 1,
    )
    await sim.advance(HOP)
    sim.partition([n1], [n2])
    await say(
      'Now the network between the servers fails. This is a partition: both keep running, but every message between them is lost. Clients still reach them.',
      () => n1.up && n2.up,
    )
    await sim.ask('c1', put(2))
    await say(
      'c1 writes x=2, and gets "ok". The copy for n2 is lost, so the replicas disagree for as long as the partition lasts.',
      () => values() === '2 1',
      { text: 'What does c2 read from n2?', choices: ['1', '2'], answer: '1' },
    )
    const read: unknown = await sim.ask('c2', get)
    await say(
      'c2 reads 1, an old value. This is a stale read. n2 cannot know that it has missed a write.',
      () => read === 1,
    )
    sim.heal()
    await sim.nextTimer(n1)
    await say(
      'The network works again. n1 has got no ack, so it sends the copy again whenever its timer runs out.',
      () => sim.messages({ type: 'copy' }).length === 1,
    )
    await sim.advance(2 * HOP)
    await say(
      'The replicas agree again, and the ack stops the timer. Repeated and late copies do no harm, because a server ignores each version that is not newer than its own.',
      () => values() === '2 2' && sim.messages().length === 0,
    )
  },
)
