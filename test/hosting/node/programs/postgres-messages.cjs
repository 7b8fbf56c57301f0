// Sends requests that drivers for Node do not send, but other clients do. Exports the types of all answers.
const net = require('node:net')
const { setTimeout: pause } = require('node:timers/promises')

const message = (type, ...parts) => {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)))
  const head = Buffer.alloc(5, type)
  head.writeInt32BE(body.length + 4, 1)
  return Buffer.concat([head, body])
}
const number = (value) => {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}
/** Parse, Bind and Execute, with one text parameter or none. */
const statement = (sql, ...values) =>
  Buffer.concat([
    message('P', `\0${sql}\0\0\0`),
    message('B', '\0\0\0\0\0', [values.length], ...values.flatMap((value) => [number(value.length), value]), [
      0, 0,
    ]),
    message('E', '\0', number(0)),
  ])
const sync = message('S')

const requests = {
  copy: [
    [statement('COPY stock (item, pieces) FROM STDIN'), sync],
    [message('d', 'c\t3\n'), message('c'), sync],
  ],
  // Neither side may wait until the other one reads.
  large: [
    [...Array.from({ length: 8 }, () => statement('SELECT $1::text', Buffer.alloc(200_000, 'x'))), sync],
  ],
}

async function main() {
  const socket = net.connect(5432, 'db')
  let answers = Buffer.alloc(0)
  socket.on('data', (chunk) => (answers = Buffer.concat([answers, chunk])))
  const parameters = 'user\0postgres\0\0'
  socket.write(Buffer.concat([number(8 + parameters.length), number(3 << 16), Buffer.from(parameters)]))
  await pause(100)
  for (const [name, parts] of Object.entries(requests)) {
    answers = Buffer.alloc(0)
    for (const part of parts) {
      socket.write(Buffer.concat(part))
      await pause(300)
    }
    let types = ''
    for (let at = 0; at < answers.length; at += 1 + answers.readInt32BE(at + 1))
      types += String.fromCharCode(answers[at])
    exports[name] = types
  }
}

void main()
