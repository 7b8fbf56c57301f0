// Reads its input in a loop that never ends, at the top of the module.
import { createInterface } from 'node:readline'

let id
for await (const line of createInterface({ input: process.stdin })) {
  const { src, body } = JSON.parse(line)
  const { type, msg_id: in_reply_to, node_id, ...rest } = body
  id ??= node_id
  const answer = { src: id, dest: src, body: { ...rest, type: `${type}_ok`, in_reply_to } }
  process.stdout.write(`${JSON.stringify(answer)}\n`)
}
