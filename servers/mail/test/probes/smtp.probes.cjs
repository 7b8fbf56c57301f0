// The answers of an SMTP server to valid and invalid commands, and its limits.
const { connect } = require('node:net')
const { createInterface } = require('node:readline')
const { createTransport } = require('nodemailer')
const { noted, probes } = require('../../../../test/comparison/probes.cjs')

const { hostname, port } = new URL(process.env.URL)
const HELLO = 'EHLO shop'
const FROM = 'MAIL FROM:<shop@example.com>'
const TO = 'RCPT TO:<ann@example.com>'

/** Opens a session. `next` resolves to the codes of the next answer, or to `closed`. */
async function open() {
  const socket = connect(Number(port || 25), hostname)
  socket.on('error', () => undefined)
  const lines = createInterface({ input: socket })[Symbol.asyncIterator]()
  async function next() {
    const { value, done } = await lines.next()
    if (done) return 'closed'
    return noted(value)[3] === '-' ? next() : /^\d+( \d\.\d\.\d+)?/.exec(value)[0]
  }
  await next()
  return { socket, next }
}

/** Returns a probe that sends these lines one by one, and returns the answers. */
const says =
  (...lines) =>
  async ({ socket, next }) => {
    const answers = []
    for (const line of lines) {
      socket.write(`${line}\r\n`)
      answers.push(await next())
    }
    return answers
  }

/** Returns a probe that sends each of these lines after `before`, and returns their answers. */
const each =
  (before, ...lines) =>
  async (session) => {
    const answers = []
    for (const line of lines) answers.push((await says(HELLO, ...before, line)(session)).at(-1))
    return answers
  }

const sent = (mail) => async () => {
  const transport = createTransport({ host: hostname, port: Number(port || 25) })
  return transport.sendMail({ from: 'shop@example.com', to: 'ann@example.com', text: 'Hi', ...mail }).then(
    ({ accepted, rejected }) => [accepted.length, rejected.length],
    ({ code, responseCode }) => [code, responseCode],
  )
}

probes(
  {
    'a mail': says(HELLO, FROM, TO, 'DATA', 'Subject: a\r\n\r\nb\r\n.', 'QUIT'),
    'a mail without a greeting': says(FROM, TO, 'DATA', '.'),
    'commands in the wrong order': says(HELLO, TO, 'DATA', FROM, FROM, 'DATA', 'RSET', TO),
    'a greeting without a name': says('EHLO', 'HELO'),
    'an unknown command': says('SEND', '', 'HELP', 'EXPN all'),
    'arguments that a command does not have': says(HELLO, 'RSET now', 'NOOP now', FROM, TO, 'DATA now'),
    'a line that ends without a carriage return': says('NOOP\nNOOP', 'QUIT'),
    'STARTTLS that is not offered': says(HELLO, 'STARTTLS'),
    'a login that is not offered': says(HELLO, 'AUTH PLAIN AGEAYg=='),
    senders: each(
      [],
      'MAIL FROM:<>',
      'mail from: <a@example.com>',
      'MAIL FROM:a@example.com',
      'MAIL FROM:<a@>',
      'MAIL FROM:',
      'MAIL TO:<a@example.com>',
    ),
    recipients: each(
      [FROM],
      ...[
        '<>',
        '<ann>',
        'ann@example.com',
        '<ann@>',
        '<ann@example..com>',
        '<ann@example.com.>',
        '<ann@exa_mple.com>',
        '<ann@-example.com>',
        '<-ann@example.com>',
        '<ann@example.com,bob@example.com>',
        '<"a b"@example.com>',
        '<a+b@example.com>',
      ].map((to) => `RCPT TO:${to}`),
    ),
    'parameters of a sender': each(
      [],
      ...[
        'SIZE=100',
        'SIZE=10240001',
        'SIZE=big',
        'BODY=8BITMIME',
        'BODY=BINARYMIME',
        'SMTPUTF8',
        'REQUIRETLS',
        'OWN=1',
      ].map((one) => `${FROM} ${one}`),
    ),
    'an unknown parameter of a recipient': each([FROM], `${TO} OWN=1`),
    'a request for a notification': each([FROM], `${TO} NOTIFY=SUCCESS`),
    'a mail in chunks': says(HELLO, FROM, TO, 'BDAT 0 LAST'),
    VRFY: says('VRFY ann@example.com', 'VRFY'),
    'too many errors': {
      seconds: 60,
      run: async (session) => [
        (await says(...Array(20).fill('SEND'))(session)).at(-1),
        await session.next(),
        await session.next(),
      ],
    },
    'an idle session': {
      seconds: 320,
      run: async ({ next }) => {
        const begun = Date.now()
        return [await next(), Math.round((Date.now() - begun) / 10_000) * 10, await next()]
      },
    },
    'nodemailer: one recipient': sent({}),
    'nodemailer: a name that is not ASCII': sent({ to: 'jürgen@example.com' }),
    'nodemailer: 1001 recipients': {
      seconds: 60,
      run: sent({ to: undefined, bcc: Array.from({ length: 1001 }, (_, i) => `c${i}@example.com`) }),
    },
    'a mail of 11 MB': {
      seconds: 60,
      run: says(HELLO, FROM, TO, 'DATA', `${`${'x'.repeat(998)}\r\n`.repeat(11_000)}.`),
    },
  },
  { before: open, after: ({ socket }) => socket.destroy() },
)
