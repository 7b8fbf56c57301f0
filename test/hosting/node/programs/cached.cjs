const cache = new Map([['a', 1]])
process.on('uncaughtException', () => console.log('ignored'))
setInterval(() => undefined, 1000)
exports.evict = async () => {
  await new Promise((resolve) => setTimeout(resolve, 20))
  console.log(`evicted ${cache.size}`)
  return cache.delete('a')
}
