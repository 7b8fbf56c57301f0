// Go-back-N transfer of 80 chunks over FIFO links. The sender sends four chunks every 100 ms, with a window
// of eight, and goes back after 300 ms without progress.
// Time limit: the whole transfer takes 2 s, after at most one timeout and one round. The limit is 3 s.
// Bug: the receiver does not acknowledge duplicates, so lost acknowledgements block the window.
import { ensure, eventually, nemesis, scenario, seconds, services, type Env } from 'seedbed'

const CHUNKS = 80
const WINDOW = 8

class Sender {
  acknowledged = 0
  private next = 0
  constructor(private readonly env: Env) {}
  start() {
    this.env.setTimer('send', 100)
    this.env.setTimer('go-back', 300)
  }
  timeout(name: string) {
    if (this.acknowledged === CHUNKS) return
    if (name === 'go-back') {
      this.next = this.acknowledged
      this.env.setTimer('go-back', 300)
      return
    }
    const end = Math.min(this.next + 4, this.acknowledged + WINDOW, CHUNKS)
    while (this.next < end) this.env.send('receiver', { type: 'chunk', index: this.next++ })
    this.env.setTimer('send', 100)
  }
  receive({ count }: { count: number }) {
    if (count <= this.acknowledged) return
    this.acknowledged = count
    this.next = Math.max(this.next, count)
    this.env.setTimer('go-back', 300)
  }
}

class Receiver {
  stored: number
  constructor(
    private readonly env: Env,
    private readonly buggy: boolean,
  ) {
    this.stored = env.disk.recover('chunks').length
  }
  receive({ index }: { index: number }, from: string) {
    if (this.buggy && index < this.stored) return
    if (index === this.stored) {
      this.env.disk.append('chunks', { index })
      this.env.disk.flush()
      this.stored++
    }
    this.env.send(from, { type: 'ack', count: this.stored })
  }
}

export default scenario({
  name: 'sliding-window',
  parameters: { buggy: false },
  build: ({ buggy }) => ({
    servers: services({ sender: Sender, receiver: (env: Env) => new Receiver(env, buggy) }),
    network: { fifo: true },
    faults: nemesis(),
    duration: seconds(3),
    checks: [
      eventually<Sender>(
        'transfer-completes',
        ({ nodes }) => nodes.some(({ id, process }) => id === 'sender' && process.acknowledged === CHUNKS),
        { within: 3000 },
      ),
      ensure(
        'acknowledged-is-stored',
        ({ sender, receiver }: { sender: Sender; receiver: Receiver }) =>
          sender.acknowledged <= receiver.stored,
      ),
    ],
  }),
})
