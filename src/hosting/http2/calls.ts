import { END_STREAM, fieldOf, type Frame, FrameReader } from './frames.js'
import { GRPC_STATUSES, isGrpc } from './grpc.js'
import type { Http2RequestTracker, Http2RequestObserver } from '../../engine/trace/message-format.js'

interface Call {
  readonly route: string
  readonly isGrpc: boolean
  /** The status that counts if nothing more arrives. */
  status: string
}

/** Finds the requests and answers of an HTTP/2 connection. The status of a gRPC call counts as the HTTP status with the same meaning. */
export class Http2Calls implements Http2RequestTracker {
  /** The calls without a final status, by stream. */
  readonly open = new Map<number, Call>()
  private readonly readers = { up: new FrameReader(true), down: new FrameReader(false) }
  private isBroken = false

  constructor(private readonly observer: Http2RequestObserver) {}

  read(up: boolean, data: string): void {
    if (this.isBroken) return
    const reader = this.readers[up ? 'up' : 'down']
    reader.add(data)
    try {
      for (let frame; (frame = reader.next()) !== undefined;)
        if (frame.type === 'RST_STREAM') this.end(frame.stream)
        else if (up) this.fromClient(frame)
        else this.fromServer(frame)
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
      this.isBroken = true
    }
  }

  private fromClient({ type, stream, fields }: Frame): void {
    const [method, path = ''] = [fieldOf(fields, ':method'), fieldOf(fields, ':path')]
    if (type !== 'HEADERS' || method === undefined) return
    // The path of a gRPC call has no identifiers, but often a version: `/shop.v1.Orders/Place`.
    const route = isGrpc(fields) ? `gRPC ${path}` : this.observer.routeOf(`${method} ${path}`)
    this.open.set(stream, { route, isGrpc: isGrpc(fields), status: 'none' })
    this.observer.asked()
  }

  private fromServer({ type, stream, fields, flags }: Frame): void {
    const call = this.open.get(stream)
    if (call === undefined) return
    const status = fieldOf(fields, ':status')
    const ofGrpc = fieldOf(fields, 'grpc-status')
    if (ofGrpc !== undefined && call.isGrpc)
      this.end(stream, String(GRPC_STATUSES[Number(ofGrpc)]?.[1] ?? 500))
    else if (Number(status) >= (call.isGrpc ? 201 : 200)) this.end(stream, status)
    else if (type === 'DATA' && (flags & END_STREAM) === 0) {
      // A stream of messages may stay open for the whole run.
      call.status = '200'
      this.observer.served()
    }
  }

  private end(stream: number, status?: string): void {
    const call = this.open.get(stream)
    if (call === undefined) return
    this.open.delete(stream)
    if (Number(status) < 500) this.observer.served()
    this.observer.ended(call.route, status ?? call.status)
  }
}
