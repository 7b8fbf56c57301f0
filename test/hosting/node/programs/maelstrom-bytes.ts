// Cuts its input into lines itself, and writes answers in parts.
let id: string | undefined
let rest = ''

process.stdin.on('data', (bytes: Buffer) => {
  const lines = (rest + bytes.toString()).split('\n')
  rest = lines.pop()!
  for (const line of lines) answer(JSON.parse(line) as Message)
})

interface Message {
  readonly src: string
  readonly body: { readonly type: string; readonly msg_id: number; readonly node_id?: string }
}

function answer({ src, body }: Message): void {
  id ??= body.node_id
  const { type, msg_id } = body
  const text = JSON.stringify({
    src: id,
    dest: src,
    body: { ...body, type: `${type}_ok`, in_reply_to: msg_id },
  })
  process.stdout.write(text.slice(0, 10))
  setTimeout(() => process.stdout.write(`${text.slice(10)}\n`), 1)
}
