// Raft as an ordinary program: lines of JSON over TCP, and its state in a file. FLAW plants a mistake.
const fs = require('node:fs')
const net = require('node:net')
const { createInterface } = require('node:readline')

const { NAME, PEER_NAMES, FLAW } = process.env
const peers = PEER_NAMES.split(',')
const file = fs.openSync('/data/state', 'as+')
const stored = fs
  .readFileSync('/data/state', 'utf8')
  .split('\n')
  .findLast((line) => line.endsWith(';'))
const raft = { role: 'follower', term: 0, votedFor: null, log: [], commitIndex: 0, lastApplied: 0 }
Object.assign(raft, stored && JSON.parse(stored.slice(0, -1)))
const [data, sockets, waiting] = [{}, {}, new Map()]
let votes, next, match, timer

function persist() {
  const { term, votedFor, log } = raft
  fs.writeSync(file, `\n${JSON.stringify({ term, log, ...(FLAW !== 'forgets-vote' && { votedFor }) })};`)
}

function send(to, message) {
  sockets[to] ??= net
    .connect({ port: 7000, host: to })
    .on('error', () => {})
    .on('close', () => delete sockets[to])
  sockets[to].write(`${JSON.stringify({ ...message, from: NAME, term: raft.term })}\n`)
}

const termAt = (index) => raft.log[index - 1]?.term ?? 0
const isMajority = (others) => others + 1 > (peers.length + 1) / 2

function wait() {
  clearTimeout(timer)
  timer =
    raft.role === 'leader' ? setTimeout(replicate, 150) : setTimeout(campaign, 400 + 400 * Math.random())
}

function campaign() {
  Object.assign(raft, { role: 'candidate', term: raft.term + 1, votedFor: NAME })
  persist()
  votes = new Set()
  // After an outage, an old connection may wait for minutes before it sends again.
  for (const peer of peers) {
    sockets[peer]?.removeAllListeners('close').destroy()
    delete sockets[peer]
    send(peer, { type: 'vote', last: raft.log.length, lastTerm: termAt(raft.log.length) })
  }
  wait()
}

function replicate() {
  for (const peer of peers) {
    const prev = next[peer] ?? raft.log.length
    send(peer, {
      type: 'append',
      prev,
      prevTerm: termAt(prev),
      entries: raft.log.slice(prev),
      commit: raft.commitIndex,
    })
  }
  wait()
}

function commit(index) {
  raft.commitIndex = Math.max(raft.commitIndex, index)
  while (raft.lastApplied < Math.min(raft.commitIndex, raft.log.length)) {
    const entry = raft.log[raft.lastApplied++]
    const { f, key, value } = entry.command
    if (f === 'put') data[key] = value
    waiting.get(entry)?.(f === 'get' ? data[key] : null)
  }
}

const handlers = {
  vote({ from, last, lastTerm }) {
    const newer = FLAW === 'longest-log-wins' ? 0 : lastTerm - termAt(raft.log.length)
    if ((raft.votedFor ?? from) !== from || (newer || last - raft.log.length) < 0) return
    raft.votedFor = from
    persist()
    wait()
    send(from, { type: 'voted' })
  },
  voted({ from }) {
    if (raft.role !== 'candidate' || !isMajority(votes.add(from).size)) return
    raft.role = 'leader'
    next = {}
    match = {}
    replicate()
  },
  append({ from, prev, prevTerm, entries, commit: committed }) {
    raft.role = 'follower'
    wait()
    if (termAt(prev) !== prevTerm) return send(from, { type: 'appended', index: raft.commitIndex })
    const first = entries.findIndex(({ term }, i) => termAt(prev + i + 1) !== term)
    if (first !== -1) {
      raft.log.splice(prev + first, Infinity, ...entries.slice(first))
      persist()
    }
    commit(Math.min(committed, prev + entries.length))
    send(from, { type: 'appended', index: prev + entries.length, ok: true })
  },
  appended({ from, index, ok }) {
    if (raft.role !== 'leader') return
    next[from] = index
    if (ok) match[from] = Math.max(match[from] ?? 0, index)
    if (termAt(index) === raft.term && isMajority(peers.filter((peer) => match[peer] >= index).length))
      commit(index)
  },
}

function receive(line) {
  // A crash of the sender may leave half a line.
  if (!/"from":"n\d","term":\d+}$/.test(line)) return
  const message = JSON.parse(line)
  if (message.term > raft.term) {
    const wasLeader = raft.role === 'leader'
    Object.assign(raft, { role: 'follower', term: message.term, votedFor: null })
    persist()
    if (wasLeader) wait()
  }
  if (message.term === raft.term) handlers[message.type](message)
}

net
  .createServer((input) =>
    createInterface({ input: input.on('error', () => {}) })
      .on('line', receive)
      .on('error', () => {}),
  )
  .listen(7000)
wait()

exports.raft = raft
exports.execute = (command) => {
  if (raft.role !== 'leader') throw new Error('not the leader')
  if (FLAW === 'local-reads' && command.f === 'get' && termAt(raft.commitIndex) === raft.term)
    return data[command.key]
  const entry = { term: raft.term, command }
  raft.log.push(entry)
  persist()
  replicate()
  return new Promise((resolve) => waiting.set(entry, resolve))
}
