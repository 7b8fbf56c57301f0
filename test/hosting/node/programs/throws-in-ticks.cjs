process.on('uncaughtException', ({ message }) => console.log(message))
const fails = (message) => () => {
  throw new Error(message)
}
setTimeout(() => {
  for (const message of ['tick 1', 'tick 2', 'tick 3']) process.nextTick(fails(message))
  queueMicrotask(fails('microtask'))
}, 1)
