/** The forms of Safari follow HARBuilder.js and Resource.js of WebKit's inspector, and those of Firefox follow its har-builder.js. */
import { describe, expect, it } from 'vitest'
import { Browser, replayed } from './browser.js'
import { type Call, FakeService, type Routes } from './fake-service.js'

const fieldOf = ({ body }: Call, name: string) =>
  new URLSearchParams(typeof body === 'string' ? body : '').get(name)
const keyOf = (data: any, kind: string) => `${kind}Zq${data.first}x7Kp2mW9`

/** A form that redirects, and a request that repeats the second of two cookies in a header. */
const routes: Routes = {
  'GET /': ({ data }) => [200, `<form action="/in"><input name="t" value="${keyOf(data, 't')}"></form>`],
  'POST /in': (call) => {
    if (fieldOf(call, 't') !== keyOf(call.data, 't') || fieldOf(call, 'n') !== 'a b&é') return [400]
    const cookies = [
      `s=${keyOf(call.data, 's')}; Expires=Wed, 01 Jan 2200 00:00:00 GMT`,
      `c=${keyOf(call.data, 'c')}; Path=/`,
    ]
    return [303, '', { location: '/home', 'set-cookie': cookies }]
  },
  'GET /home': ({ data }) => [200, `<button data-item="${keyOf(data, 'i')}">`],
  'POST /buy': ({ data, headers, body }) => {
    const isIn = headers.cookie?.includes(keyOf(data, 's')) && headers['x-c'] === keyOf(data, 'c')
    return [isIn && body.item === keyOf(data, 'i') ? 201 : 403]
  },
}

async function entries(): Promise<any[]> {
  const browser = new Browser(new FakeService(routes, { first: 1 }))
  await browser.send('GET /')
  await browser.send('POST /in', new URLSearchParams({ t: keyOf({ first: 1 }, 't'), n: 'a b&é' }))
  await browser.send('GET /home')
  await browser.send('POST /buy', { item: keyOf({ first: 1 }, 'i') }, { 'x-c': browser.cookies.get('c')! })
  return browser.entries
}

function joinCookies({ response }: any, separator: string): void {
  const [location, ...cookies] = response.headers
  response.headers = [
    location,
    { name: 'Set-Cookie', value: cookies.map(({ value }: any) => value).join(separator) },
  ]
}

const play = (name: string, all: unknown[]) =>
  replayed({ log: { creator: { name }, entries: all } }, routes, { first: 2 })

async function expectAsChromium(name: string, all: unknown[]): Promise<void> {
  const [own, clean] = [await play(name, all), await play('WebInspector', await entries())]
  expect(own.missed).toEqual([])
  const sentTo = ({ log }: FakeService) => log.map(({ recording: _, ...request }) => request)
  expect(sentTo(own.service)).toEqual(sentTo(clean.service))
}

describe('a recording of Safari', () => {
  const SAFARI = 'WebKit Web Inspector'

  it('has all cookies in one header', async () => {
    const all = await entries()
    joinCookies(all[1], ', ')
    await expectAsChromium(SAFARI, all)
  })

  it('has no method for what was loaded before the inspector opened', async () => {
    const early = {
      startedDateTime: '',
      request: { method: '', url: 'http://localhost:3000/a.css' },
      response: { status: 0 },
    }
    await expectAsChromium(SAFARI, [early, ...(await entries())])
  })

  it('has the body and the time of a redirected request at its target', async () => {
    const all = await entries()
    const [, form, target] = all
    target.request.postData = form.request.postData
    target.startedDateTime = form.startedDateTime
    delete form.request.postData
    form.startedDateTime = '1970-01-01T00:00:12.000Z'
    form.response.content = { size: 0, mimeType: 'x-unknown' }
    await expectAsChromium(SAFARI, all)
  })

  it('gets a note if only the target of a redirected form is left', async () => {
    const [page, form, target, last] = await entries()
    target.request.postData = form.request.postData
    const { source } = await play(SAFARI, [page, target, last])
    expect(source.notes.join()).toMatch(/1 that Safari has not saved/)
  })
})

describe('a recording of Firefox', () => {
  it('has cookies on several lines, decoded parameters, local times, and empty bodies for reads', async () => {
    const all = await entries()
    joinCookies(all[1], '\n')
    const { postData } = all[1].request
    postData.params = [...new URLSearchParams(postData.text)].map(([name, value]) => ({ name, value }))
    postData.text = ''
    for (const one of all) {
      one.startedDateTime = one.startedDateTime.replace('T10', 'T12').replace('Z', '+02:00')
      one.request.postData ??= { mimeType: '', params: [], text: '' }
    }
    await expectAsChromium('Firefox', all)
  })

  it('may have the headers of a form in its body', async () => {
    const all = await entries()
    const { postData } = all[1].request
    postData.text = `Content-Type: ${postData.mimeType}\r\nContent-Length: 40\r\n\r\n${postData.text}`
    await expectAsChromium('Firefox', all)
  })
})
