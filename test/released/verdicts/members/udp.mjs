// @ts-nocheck
import { createSocket } from 'node:dgram'
import { startGossip } from './gossip.mjs'

const { PORT, PEER_NAMES, BUGGY } = process.env
const socket = createSocket('udp4').bind(Number(PORT))
const transport = {
  peers: PEER_NAMES.split(','),
  send: (peer, message) => socket.send(JSON.stringify(message), Number(PORT), peer, () => {}),
  onMessage: (handle) => socket.on('message', (data) => handle(JSON.parse(data))),
}
export const { seen, add } = startGossip(transport, BUGGY === 'true')
