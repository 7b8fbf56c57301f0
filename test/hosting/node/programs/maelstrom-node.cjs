// What all programs for Maelstrom in this folder share: messages as lines, requests, and answers.
const readline = require('node:readline')

const handlers = {}
const waiting = new Map()
let last = 0

const node = (module.exports = {
  id: '',
  peers: [],
  /** Whether the mistake of the program is made. */
  mistaken: process.env.MISTAKEN === '1',

  on(type, answer) {
    handlers[type] = answer
  },

  send(dest, body) {
    console.log(JSON.stringify({ src: node.id, dest, body }))
  },

  /** Gives the answer. Throws an error of the protocol, after half a second a time-out. */
  async ask(dest, body) {
    const msg_id = ++last
    const answer = await new Promise((resolve) => {
      waiting.set(msg_id, resolve)
      setTimeout(() => resolve({ type: 'error', code: 0, text: 'no answer' }), 500)
      node.send(dest, { ...body, msg_id })
    })
    if (answer.type === 'error') throw Object.assign(new Error(answer.text), { code: answer.code })
    return answer
  },
})

async function hear({ src, body }) {
  const { type, msg_id, in_reply_to } = body
  if (in_reply_to !== undefined) {
    waiting.get(in_reply_to)?.(body)
    waiting.delete(in_reply_to)
    return
  }
  if (type === 'init') {
    node.id = body.node_id
    node.peers = body.node_ids.filter((id) => id !== node.id)
  }
  let answer
  try {
    answer = { type: `${type}_ok`, ...(await handlers[type]?.(body, src)) }
  } catch (error) {
    answer = { type: 'error', code: error.code ?? 13, text: error.message }
  }
  if (msg_id !== undefined) node.send(src, { ...answer, in_reply_to: msg_id })
}

readline.createInterface({ input: process.stdin }).on('line', (line) => void hear(JSON.parse(line)))
