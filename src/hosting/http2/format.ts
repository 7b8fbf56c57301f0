import type { Http2Format } from '../../engine/trace/message-format.js'
import { Http2Calls } from './calls.js'
import { readHttp2 } from './describe.js'
import { opensHttp2 } from './frames.js'

/** Lets reports and smoke tests read HTTP/2 and gRPC. */
export const http2: Http2Format = {
  recognises: opensHttp2,
  read: readHttp2,
  counter: (observer) => new Http2Calls(observer),
}
