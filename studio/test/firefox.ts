/**
 * Drives an unmodified Firefox over WebDriver BiDi (https://w3c.github.io/webdriver-bidi/).
 * Playwright 1.66 cannot: each of its contexts needs `emulation.setMediaFeaturesOverride`, which Firefox ESR 153 lacks.
 */
import { spawn } from 'node:child_process'
import { EventEmitter, once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import WebSocket from 'ws'
import { findProgram } from './browser.js'

/** The path of Firefox; undefined if there is none. */
export const installed = findProgram('firefox-esr', 'firefox')

const PREFERENCES = {
  // The defaults for automation let a file read other files, which a user's Firefox forbids.
  'remote.prefs.recommended': false,
  'browser.preonboarding.enabled': false,
  'browser.startup.homepage_override.mstone': 'ignore',
  'browser.startup.page': 0,
  'network.manage-offline-status': false,
  // The rest keeps Firefox off the network.
  'app.normandy.enabled': false,
  'app.update.disabledForTesting': true,
  'browser.newtab.preload': false,
  'browser.newtabpage.enabled': false,
  'browser.region.network.url': '',
  'browser.safebrowsing.downloads.enabled': false,
  'browser.safebrowsing.update.enabled': false,
  'browser.topsites.contile.enabled': false,
  'datareporting.policy.dataSubmissionEnabled': false,
  'datareporting.usage.uploadEnabled': false,
  'dom.push.connection.enabled': false,
  'extensions.getAddons.cache.enabled': false,
  'extensions.systemAddon.update.enabled': false,
  'extensions.update.enabled': false,
  'media.gmp-manager.updateEnabled': false,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'network.dns.disabled': true,
  'network.proxy.type': 0,
  'network.trr.mode': 5,
  'services.settings.server': 'data:,#remote-settings-dummy/v1',
  'telemetry.fog.test.localhost_port': -1,
}

interface Message {
  id?: number
  method?: string
  params?: unknown
  result?: unknown
  error?: string
  message?: string
}

interface Evaluation {
  result: { value?: string; sharedId?: string }
  exceptionDetails?: { text: string }
}

/** Starts Firefox with its profile and its downloads in a folder. `address` is that of its BiDi server. */
function launch(folder: string) {
  const profile = join(folder, 'profile')
  mkdirSync(profile)
  const all = { ...PREFERENCES, 'browser.download.folderList': 2, 'browser.download.dir': folder }
  const lines = Object.entries(all).map(([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});`)
  writeFileSync(join(profile, 'user.js'), lines.join('\n'))
  const child = spawn(installed!, ['--headless', '--profile', profile, '--remote-debugging-port=0'], {
    // With this variable, Firefox aborts instead of connecting to another machine, and accepts `services.settings.server`.
    env: {
      ...process.env,
      HOME: profile,
      MOZ_DISABLE_NONLOCAL_CONNECTIONS: '1',
      MOZ_CRASHREPORTER_DISABLE: '1',
    },
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  let log = ''
  const exited = once(child, 'close')
  const address = new Promise<string>((resolve) =>
    child.stderr.on('data', (chunk: Buffer) => {
      log += String(chunk)
      const found = /BiDi listening on (\S+)\s/.exec(log)
      if (found) resolve(`${found[1]}/session`)
    }),
  )
  /** Rejects if Firefox ends first. */
  const whileRunning = <T>(promise: Promise<T>): Promise<T> =>
    Promise.race([promise, exited.then(() => Promise.reject(new Error(`Firefox has ended:\n${log}`)))])
  return { address, whileRunning, stop: () => (child.kill(), exited) }
}

export type Firefox = Awaited<ReturnType<typeof startFirefox>>

/** Starts Firefox, which writes only into `folder`. `errors` collects the errors in the consoles of its pages. */
export async function startFirefox(folder: string) {
  const { address, whileRunning, stop } = launch(folder)
  const socket = new WebSocket(await whileRunning(address))
  const messages = new EventEmitter()
  socket.on('message', (data: Buffer) => {
    const message = JSON.parse(String(data)) as Message
    messages.emit(message.method ?? String(message.id), message)
  })
  await whileRunning(once(socket, 'open'))
  /** Waits for an event by its name, or for a response by its id. */
  const receive = async (name: string) => (await whileRunning(once(messages, name)))[0] as Message

  let lastId = 0
  async function send<Result>(method: string, params: object): Promise<Result> {
    socket.send(JSON.stringify({ id: ++lastId, method, params }))
    const { result, error, message } = await receive(String(lastId))
    if (error !== undefined) throw new Error(`${method}: ${error}: ${message}`)
    return result as Result
  }

  const errors: string[] = []
  messages.on('log.entryAdded', ({ params }: { params: { level: string; text: string } }) => {
    if (params.level === 'error') errors.push(params.text)
  })
  await send('session.new', { capabilities: {} })
  await send('session.subscribe', { events: ['log.entryAdded', 'browsingContext.downloadEnd'] })

  /** Opens an address in a new tab. */
  async function open(url: string) {
    const { context } = await send<{ context: string }>('browsingContext.create', { type: 'tab' })
    await send('browsingContext.setViewport', { context, viewport: { width: 1280, height: 720 } })
    await send('browsingContext.navigate', { context, url, wait: 'complete' })

    async function evaluate(expression: string): Promise<Evaluation['result']> {
      const params = { expression, target: { context }, awaitPromise: false }
      const { result, exceptionDetails } = await send<Evaluation>('script.evaluate', params)
      if (exceptionDetails) throw new Error(`${expression}: ${exceptionDetails.text}`)
      return result
    }
    const read = async <Value = string>(expression: string) =>
      JSON.parse((await evaluate(`JSON.stringify(${expression})`)).value!) as Value

    async function click(selector: string): Promise<void> {
      const { sharedId } = await evaluate(`document.querySelector(${JSON.stringify(selector)})`)
      const actions = [
        { type: 'pointerMove', x: 0, y: 0, origin: { type: 'element', element: { sharedId } } },
        { type: 'pointerDown', button: 0 },
        { type: 'pointerUp', button: 0 },
      ]
      await send('input.performActions', { context, actions: [{ type: 'pointer', id: 'mouse', actions }] })
    }

    return {
      /** Returns the value of an expression, which must be JSON data. */
      read,
      readText: (selector: string) => read(`document.querySelector(${JSON.stringify(selector)}).innerText`),
      click,
      /** Clicks a link, and returns the path of the downloaded file. */
      async download(selector: string): Promise<string> {
        const [{ params }] = await Promise.all([receive('browsingContext.downloadEnd'), click(selector)])
        return (params as { filepath: string }).filepath
      },
      async saveScreenshot(path: string): Promise<void> {
        const { data } = await send<{ data: string }>('browsingContext.captureScreenshot', { context })
        writeFileSync(path, data, 'base64')
      },
    }
  }

  return { open, errors, close: () => (socket.terminate(), stop()) }
}
