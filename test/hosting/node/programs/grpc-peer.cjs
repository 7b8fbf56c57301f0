// A gRPC server, or with TARGET its client. The client opens one call without an end, and prints what happens to it.
const grpc = require('@grpc/grpc-js')

const coding = {
  requestSerialize: Buffer.from,
  requestDeserialize: String,
  responseSerialize: Buffer.from,
  responseDeserialize: String,
}
const service = {
  watch: { path: '/test.v1.Clock/Watch', requestStream: false, responseStream: true, ...coding },
}
const { TARGET, KEEP_ALIVE } = process.env

if (TARGET === undefined) {
  const server = new grpc.Server()
  server.addService(service, { watch: (call) => call.write('\n\x04tick') })
  server.bindAsync('0.0.0.0:50051', grpc.ServerCredentials.createInsecure(), () => {})
} else {
  const options = KEEP_ALIVE ? { 'grpc.keepalive_time_ms': 1000, 'grpc.keepalive_timeout_ms': 500 } : {}
  const client = new (grpc.makeGenericClientConstructor(service))(
    TARGET,
    grpc.credentials.createInsecure(),
    options,
  )
  const watch = () =>
    client
      .watch('all', new grpc.Metadata({ waitForReady: true }))
      .on('data', () => console.log('tick'))
      .on('error', ({ code }) => (console.log(grpc.status[code]), watch()))
  watch()
}
