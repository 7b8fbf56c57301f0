import { lesson } from 'seedbed/lab'
import { oneServer } from './first-systems.js'
import { get, HOP, put } from './systems.js'

export default lesson(
  { title: 'Messages, memory and disk', ...oneServer, views: ['state'] },
  async (sim, say) => {
    const [n1] = sim.servers
    await say(
      'A distributed system is several computers, called nodes. A client, such as c1, asks. A server, such as n1, answers. n1 keeps a number, x. Press → or "next".',
      () => n1.process?.x === 0,
    )
    sim.request('c1', put(1))
    await say(
      'Nodes can only send each other messages. c1 sends a request to write x=1. The arrow shows it under way, and the line below says what it contains.',
      () => sim.messages().length === 1,
    )
    await sim.advance(HOP)
    await say(
      '10 ms (milliseconds) later it arrives. n1 sets x=1 in its memory, and sends the reply "ok". It also sets a timer, like an alarm clock, to save x later.',
      () => n1.process?.x === 1 && n1.process.saved.value === 0,
    )
    await sim.nextTimer(n1)
    await say('The timer runs out, and n1 saves x on its disk.', () => n1.process?.saved.value === 1)
    await sim.ask('c1', put(2))
    await say(
      'c1 writes x=2, and gets "ok". The new value is only in the memory so far.',
      () => n1.process?.x === 2 && n1.process.saved.value === 1,
      { text: 'The power fails now. What is x afterwards?', choices: ['0', '1', '2'], answer: '1' },
    )
    sim.crash(n1)
    await say(
      'n1 crashes: it stops without warning. A crash erases the memory, and the timers with it. Only the disk survives.',
      () => !n1.up,
    )
    sim.restart(n1)
    const read: unknown = await sim.ask('c1', get)
    await say(
      'n1 restarts, and loads x from its disk. c1 reads 1, although its write of 2 was confirmed. So a server must save first, and only then say "ok".',
      () => read === 1,
    )
    const lost = sim.request('c1', put(2))
    await sim.lose({ from: 'c1' })
    await say(
      'Messages fail too. The network loses this request, and tells nobody: c1 just waits. Messages can also be late, or arrive twice. "take over" lets you play on.',
      () => lost.outcome === undefined && sim.messages().length === 0,
    )
  },
)
