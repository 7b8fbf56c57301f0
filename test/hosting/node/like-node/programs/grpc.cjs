const { once } = require('node:events')
const fs = require('node:fs')
const path = require('node:path')
const { promisify } = require('node:util')
const grpc = require('@grpc/grpc-js')
const { cases, wait } = require('./lib/cases.cjs')

const read = (name) => fs.readFileSync(path.join(__dirname, 'lib', name))

const method = (name, requestStream, responseStream) => ({
  path: `/test.Text/${name}`,
  requestStream,
  responseStream,
  requestSerialize: Buffer.from,
  requestDeserialize: String,
  responseSerialize: Buffer.from,
  responseDeserialize: String,
})
const service = {
  unary: method('Unary', false, false),
  down: method('Down', false, true),
  up: method('Up', true, false),
  both: method('Both', true, true),
}
const Client = grpc.makeGenericClientConstructor(service, 'Text')

const insecure = [grpc.ServerCredentials.createInsecure(), grpc.credentials.createInsecure()]

/** Runs a case with a server and a client, and closes both. */
async function withClient(handlers, act, { credentials = insecure, ofClient = {}, ofServer = {} } = {}) {
  const server = new grpc.Server(ofServer)
  server.addService(service, handlers)
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', credentials[0])
  const client = new Client(`127.0.0.1:${port}`, credentials[1], ofClient)
  try {
    await promisify(client.waitForReady.bind(client))(Infinity)
    await act(client, server)
  } finally {
    client.close()
    server.forceShutdown()
  }
}

const failure = ({ code, details }) => `${grpc.status[code]} ${details.replace(/ after .*/, '')}`
const ask = (client, ...given) => promisify(client.unary.bind(client))(...given).catch(failure)
const echo = { unary: ({ request }, reply) => reply(null, request) }

cases({
  'a call with metadata': () =>
    withClient(
      {
        unary(call, reply) {
          call.sendMetadata(grpc.Metadata.fromHttp2Headers({ first: 'a' }))
          reply(
            null,
            `${call.request} ${call.metadata.get('who')}`,
            grpc.Metadata.fromHttp2Headers({ last: 'z' }),
          )
        },
      },
      async (client) => {
        const call = client.unary('hello', grpc.Metadata.fromHttp2Headers({ who: 'ann' }), console.log)
        call.on('metadata', (metadata) => console.log(metadata.get('first')))
        console.log((await once(call, 'status'))[0].metadata.get('last'))
      },
    ),
  errors: async () => {
    const unary = (_call, reply) => reply({ code: grpc.status.NOT_FOUND, details: 'no such café' })
    for (const handlers of [{ unary }, {}])
      await withClient(handlers, async (client) => console.log(await ask(client, 'x')))
  },
  'streams in each direction, and in both': () =>
    withClient(
      {
        down: (call) => ([...call.request].forEach((letter) => call.write(letter)), call.end()),
        up: async (call, reply) => reply(null, (await call.toArray()).join('+')),
        both: (call) => call.on('data', (text) => call.write(text.toUpperCase())).on('end', () => call.end()),
      },
      async (client) => {
        console.log(await client.down('abc').toArray())
        console.log(
          await new Promise((resolve) => {
            const call = client.up((error, text) => resolve(error ?? text))
            call.write('a')
            call.end('b')
          }),
        )
        const call = client.both()
        call.write('a')
        for await (const text of call) {
          console.log(text)
          if (text.length < 3) call.write(`${text}a`)
          else call.end()
        }
      },
    ),
  'large and compressed messages': async () => {
    for (const ofClient of [{}, { 'grpc.default_compression_algorithm': 2 }])
      await withClient(echo, async (client) => console.log((await ask(client, 'x'.repeat(200_000))).length), {
        ofClient,
      })
  },
  'a deadline': () => {
    let cancelled
    return withClient({ unary: (call) => (cancelled = once(call, 'cancelled')) }, async (client) => {
      console.log(await ask(client, 'x', { deadline: Date.now() + 300 }))
      console.log('the server is told:', Boolean(await cancelled))
    })
  },
  'a cancelled stream': () => {
    let cancelled
    const down = (call) => ((cancelled = once(call, 'cancelled')), call.write('first'))
    return withClient({ down }, async (client) => {
      const call = client.down('x').on('data', () => call.cancel())
      console.log(failure((await once(call, 'error'))[0]), Boolean(await cancelled))
    })
  },
  'a graceful shutdown finishes open calls': () => {
    let stopped
    const handlers = {}
    return withClient({ unary: (...given) => handlers.unary(...given) }, async (client, server) => {
      handlers.unary = (_call, reply) => {
        stopped = promisify(server.tryShutdown.bind(server))()
        setTimeout(reply, 50, null, 'finished')
      }
      console.log(await ask(client, 'x'), await stopped)
      console.log((await ask(client, 'x')).split(' ')[0])
    })
  },
  'a forced shutdown ends them': () => {
    const handlers = {}
    return withClient({ unary: () => handlers.unary() }, async (client, server) => {
      handlers.unary = () => server.forceShutdown()
      console.log(await ask(client, 'x'))
    })
  },
  'keep-alive': () =>
    withClient(
      { unary: (_call, reply) => wait(100).then(() => reply(null, 'alive')) },
      async (client) => console.log(await ask(client, 'x')),
      { ofClient: { 'grpc.keepalive_time_ms': 20 }, ofServer: { 'grpc.keepalive_time_ms': 30 } },
    ),
  TLS: () => {
    const certificate = read('ec-certificate.pem')
    const credentials = [
      grpc.ServerCredentials.createSsl(null, [{ private_key: read('ec.pem'), cert_chain: certificate }]),
      grpc.credentials.createSsl(certificate),
    ]
    const ofClient = { 'grpc.ssl_target_name_override': 'localhost' }
    return withClient(echo, async (client) => console.log(await ask(client, 'secret')), {
      credentials,
      ofClient,
    })
  },
})
