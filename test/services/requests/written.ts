import { join } from 'node:path'
import { type RequestOptions, sourcesOf } from '../../../src/services/requests/index.js'
import { Replayed } from './browser.js'
import { type Call, folderWith, type Reply, siteOf } from './fake-service.js'

/** Plays the first of these files against a service that gives one answer. Returns the written requests and all notes. */
export async function written(
  files: Record<string, unknown>,
  reply: (call: Call) => Reply = () => [200],
  options: RequestOptions = {},
) {
  const folder = folderWith(files)
  const service = new Replayed({ '[A-Z]+ /.{0,}': reply })
  const requests = join(folder, Object.keys(files)[0])
  const [source] = await sourcesOf({ requests, url: 'http://api:3000', ...options }, siteOf(folder))
  await source.play(service)
  const sent = service.log
    .filter(({ isWritten }) => isWritten)
    .map((one) => ({ ...one, path: one.url.slice(15) }))
  return { sent, source, notes: [...source.notes, ...service.notes].join('\n') }
}

/** Returns the parts of a multipart body, each as its name and then its text, or the name, the type and the bytes of its file. */
export async function partsOf({ body, headers }: { body?: string; headers: Record<string, string> }) {
  const form = await new Response(Buffer.from(body!, 'latin1'), { headers }).formData()
  return Promise.all(
    [...form].map(async ([name, one]) =>
      typeof one === 'string'
        ? [name, one]
        : [name, one.name, one.type, Buffer.from(await one.arrayBuffer()).toString('latin1')],
    ),
  )
}
