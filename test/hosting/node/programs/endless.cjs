// A timer runs the function that the variable KIND names. Tests refer to the lines of this file.
const sum = (n) => {
  let total = 0
  for (let i = 0; i < n; i++) total += i
  return total
}

const kinds = {
  loop() {
    for (let i = 0; i !== 0.5; i++);
  },
  outer() {
    while (sum(10) > 0) for (const n of [1, 2]) sum(n)
  },
  catches() {
    for (;;) {
      try {
        while (sum(2) > 0);
      } catch {
        console.log('caught')
      }
    }
  },
  async awaits() {
    while (sum(2) > 0) await Promise.resolve()
  },
  promises: () => Promise.resolve().then(kinds.promises).catch(kinds.promises),
  ticks: () => process.nextTick(kinds.ticks),
  microtasks: () => queueMicrotask(kinds.microtasks),
  logs() {
    do console.log('again')
    while (sum(2) > 0)
  },
  clock() {
    const end = Date.now() + 5
    while (Date.now() < end);
  },
  finite: () => setInterval(() => sum(900_000), 100),
  stack() {
    for (const text of ['thrown']) console.log(new Error(text).stack.split('\n')[1])
  },
  sometimes: () => Math.random() < 0.4 && kinds.loop(),
  slow() {
    const act = slow[process.env.ACT]
    for (let round = 0; round < 1000; round++) act()
  },
  rare() {
    for (let round = 0; round < 40_000; round++) if (round < 0) throw new Error(JSON.stringify(round))
  },
  sends() {
    const socket = require('node:net').connect(80, 'app')
    while (socket.writableLength < 1000) socket.write('.')
  },
}

const slow = {
  throws() {
    try {
      BigInt('x')
    } catch {
      // The error is the slow part.
    }
  },
  errors: () => new TypeError('again'),
  formats: () => JSON.stringify({ text: 'x'.repeat(500) }),
  parses: () => JSON.parse(`"${'x'.repeat(500)}"`),
  writes: () => process.stdout.write('.'),
  reads: () => require('node:fs').existsSync('/missing'),
}

setTimeout(() => kinds[process.env.KIND](), 10)
