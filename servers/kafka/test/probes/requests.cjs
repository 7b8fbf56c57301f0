// Sends single requests that kafkajs has no method for. It encodes them with kafkajs, in versions without tagged fields.
const { connect } = require('node:net')
const Decoder = require('kafkajs/src/protocol/decoder')
const Encoder = require('kafkajs/src/protocol/encoder')
const { noted } = require('../../../../test/comparison/probes.cjs')

/** Sends a request on a connection of its own. Resolves to the decoder of the response, after its throttle time. */
function request(key, version, body, address = process.env.URL) {
  const [host, port] = address.split(':')
  const header = new Encoder().writeInt16(key).writeInt16(version).writeInt32(1).writeString('probe')
  const socket = connect(Number(port), host)
  socket.write(new Encoder().writeBytes(header.writeEncoder(body).buffer).buffer)
  let bytes = Buffer.alloc(0)
  return new Promise((resolve, reject) => {
    socket.on('error', reject).on('data', (data) => {
      bytes = Buffer.concat([bytes, data])
      if (bytes.length < 4 + bytes.readInt32BE()) return
      socket.end()
      noted(bytes.toString('latin1'))
      resolve(new Decoder(bytes.subarray(12)))
    })
  })
}

const named = (name, value) => new Encoder().writeString(name).writeBytes(Buffer.from(value))

/** A member of a group, whose sessions last ten seconds. Its methods resolve to the code of an error, or 0. */
class Member {
  id = ''

  constructor(group, instance = null, protocols = ['range']) {
    Object.assign(this, { group, instance, protocols })
  }

  async join() {
    const body = new Encoder()
      .writeString(this.group)
      .writeInt32(10_000)
      .writeInt32(this.rebalanceTimeout ?? 30_000)
    body.writeString(this.id).writeString(this.instance).writeString('consumer')
    const answer = await request(11, 5, body.writeArray(this.protocols.map((name) => named(name, ''))))
    const error = answer.readInt16()
    this.generation = answer.readInt32()
    this.protocol = answer.readString()
    const leader = answer.readString()
    this.id = answer.readString()
    this.leads = leader === this.id
    this.members = answer.readArray((one) => [one.readString(), one.readString(), one.readBytes()])
    return error === 79 ? this.join() : error
  }

  /** A leader assigns each member its instance as a text. */
  async sync() {
    const assignments = this.members.map(([id, instance]) => named(id, instance ?? 'dynamic'))
    const answer = await request(14, 3, this.header().writeArray(assignments))
    const error = answer.readInt16()
    this.assignment = String(answer.readBytes())
    return error
  }

  async heartbeat() {
    return (await request(12, 3, this.header())).readInt16()
  }

  async commit(topic) {
    const partition = new Encoder().writeInt32(0).writeInt64(1).writeInt32(-1).writeString('')
    const answer = await request(
      8,
      7,
      this.header().writeArray([new Encoder().writeString(topic).writeArray([partition])]),
    )
    return answer.buffer.readInt16BE(answer.buffer.length - 2)
  }

  async leave() {
    const member = new Encoder().writeString(this.id).writeString(this.instance)
    const answer = await request(13, 3, new Encoder().writeString(this.group).writeArray([member]))
    return answer.buffer.readInt16BE(answer.buffer.length - 2)
  }

  header() {
    return new Encoder()
      .writeString(this.group)
      .writeInt32(this.generation)
      .writeString(this.id)
      .writeString(this.instance)
  }
}

/** Resolves to the code of the error. */
async function createTopic(name, configs) {
  const entries = Object.entries(configs).map(([key, value]) =>
    new Encoder().writeString(key).writeString(value),
  )
  const topic = new Encoder().writeString(name).writeInt32(1).writeInt16(1).writeArray([]).writeArray(entries)
  const answer = await request(19, 3, new Encoder().writeArray([topic]).writeInt32(5000).writeBoolean(false))
  return answer.readArray((one) => [one.readString(), one.readInt16()])[0][1]
}

module.exports = { createTopic, Member }
