import example from 'studio:example'
import version from 'studio:version'
import { decodeText } from '../../src/engine/input/decode-text.js'
import names from '../../scenarios/names.json' with { type: 'json' }
import { reportStyle } from '../../src/tools/report/html/page.js'
import { addHtml } from '../../src/tools/report/picture/dom.js'
import { type Change, LASTS } from '../engine/changes.js'
import { Comparison, type Shown } from './comparison.js'
import { element } from './elements.js'
import { EXPLORE, given, type Given, handOver } from './address.js'
import { Engine, Stopped } from './engine.js'
import { describeFaultsEnd } from './offers.js'
import { fromHash, toHash, type SharedRun, type RunSpec } from '../../src/tools/report/picture/link.js'

const readText = async (file: File): Promise<string> =>
  decodeText(new Uint8Array(await file.arrayBuffer()), file.name)

const scenarios = element<HTMLSelectElement>('scenario')
const mistakes = element<HTMLSelectElement>('mutant')
const seed = element<HTMLInputElement>('seed')
const settings = element<HTMLInputElement>('parameters')
const status = element('status')

/** The number of seeds of a search. */
const SEEDS = 200
/** A run whose server has a mistake that a read reveals, because its failure takes three clicks to understand. */
const first: RunSpec = { scenario: 'raft-stale-reads', mutant: 'reads-without-round', seed: 0 }

const engine = new Engine((text) => showStatus(text))
const runs = new Comparison(engine, { work, showStatus, moved: share })
let editor: { text(): string; set(text: string): void } | undefined
/** The files that the code in the editor can import. */
let origin: RunSpec['origin']
/** The value of `readPlanControls` for the run that is shown. */
let planControls: string | undefined

function showStatus(text: string, isError = false): void {
  status.textContent = text
  status.classList.toggle('error', isError)
}

/** Runs a request, with a button to stop it, and shows its error. */
async function work(task: () => Promise<void>): Promise<void> {
  const stop = element('stop')
  stop.hidden = false
  try {
    await task()
  } catch (error) {
    if (error instanceof Stopped) showStatus('stopped')
    else showStatus((error as Error).message, true)
  } finally {
    stop.hidden = true
  }
}

/** Reads a parameter such as `operations=50`. The engine checks its name and converts its value. */
function parameter(text: string): [name: string, value: string] {
  const [name, ...value] = text.split('=')
  if (value.length > 0) return [name, value.join('=')]
  throw new Error(`parameters: found "${text}"; expected a name and a value, such as ${settings.placeholder}`)
}

/** Returns the subject of the controls. */
function chosen(): RunSpec {
  const number = Number(seed.value)
  if (!Number.isSafeInteger(number) || number < 0)
    throw new Error(`seed: found "${seed.value}"; expected a whole number from 0 on`)
  const parameters = Object.fromEntries(settings.value.split(/\s+/).filter(Boolean).map(parameter))
  if (!element('code').hidden)
    return { scenario: 'code', code: editor!.text(), origin, seed: number, parameters }
  const mutant = mistakes.value === '' ? {} : { mutant: mistakes.value }
  return { scenario: scenarios.value, seed: number, parameters, ...mutant }
}

/** Begins with another run. */
async function begin(next: RunSpec, changes: readonly Change[] = [], at?: number): Promise<void> {
  seed.value = String(next.seed)
  await runs.begin(next, changes, at)
  planControls = readPlanControls()
  element('drop').hidden = next.plan === undefined
}

/** Returns the controls that a plan belongs to. */
const readPlanControls = (): string =>
  JSON.stringify([element('code').hidden && scenarios.value, seed.value, settings.value])

/** Runs the subject of the controls. Another mistake or other code runs with the opened plan and its changes, so that a fix can be tried. */
function runAgain(): Promise<void> {
  const next = chosen()
  if (readPlanControls() !== planControls) return begin(next)
  const { mutant, ...shown } = runs.subject!
  const isSamePlan = shown.plan !== undefined || (mutant === next.mutant && shown.code === next.code)
  const servers = next.code === undefined ? next.mutant : mutant
  const subject = {
    ...shown,
    ...(next.code !== undefined && { code: next.code }),
    ...(servers && { mutant: servers }),
  }
  return begin(subject, isSamePlan ? runs.changes : [])
}

async function search(): Promise<void> {
  const wanted = chosen()
  showStatus('searching …')
  const { runs: count, failure } = await engine.ask({ kind: 'search', subject: wanted, seeds: SEEDS })
  if (failure === undefined) return showStatus(`All ${count} seeds from ${wanted.seed} on pass.`)
  const { subject: found, check, plan } = failure
  await begin(found)
  showStatus(`Seed ${found.seed} fails: ${check}. Shrunk to ${plan.join(' · ')}`)
}

async function openGiven({ failure, code, origin: files }: Given): Promise<void> {
  origin = files
  if (code !== undefined) await toggleEditor(code)
  if (failure !== undefined) await openFile(failure, code)
  else await begin(chosen())
}

/** @param givenCode - the module of its scenario. Default: the code in the editor, unless the package has that scenario */
async function openFile(text: string, givenCode?: string): Promise<void> {
  const { subject: failed, digest } = await engine.ask({ kind: 'open', text })
  const code = givenCode ?? (element('code').hidden || failed.scenario in names ? undefined : editor!.text())
  const stored = { ...failed, ...(code !== undefined && { code, origin }) }
  await choose(stored)
  await begin(stored)
  if (runs.original.digest !== digest)
    showStatus(
      `This run differs from the one in the file (digest ${digest}): the code has changed, or another version of seedbed wrote it.`,
    )
}

/** Sets the controls. */
async function choose({ scenario, mutant = '', code, parameters = {} }: RunSpec): Promise<void> {
  if (code !== undefined) return
  await describe(scenario)
  scenarios.value = scenario
  if (!element('code').hidden) await toggleEditor()
  mistakes.value = mutant
  settings.value = Object.entries(parameters)
    .filter(([name, value]) => !settings.title.split(' ').includes(`${name}=${value}`))
    .map(([name, value]) => `${name}=${value}`)
    .join(' ')
}

/** Shows the mutants and the parameters of the scenario. */
async function describe(scenario = scenarios.value): Promise<void> {
  const { summary, parameters, mutants } = await engine.ask({ kind: 'describe', scenario })
  const values = Object.entries(parameters).map(([name, value]) => `${name}=${value}`)
  settings.placeholder = values[0] ?? 'none'
  settings.title = values.join(' ')
  scenarios.title = summary
  const options = mutants.map(({ name, summary }) => {
    const option = new Option(name)
    option.title = summary
    return option
  })
  mistakes.replaceChildren(new Option('none', ''), ...options)
}

async function toggleEditor(text?: string): Promise<void> {
  const code = element('code')
  if (editor === undefined) {
    const { addEditor } = await import('./editor.js')
    editor = addEditor(code, text ?? runs.subject?.code ?? example, 'code of the scenario')
  } else if (text !== undefined) editor.set(text)
  code.hidden = text === undefined && !code.hidden
  element('edit').setAttribute('aria-expanded', String(!code.hidden))
}

/** Puts the run into the address, so that it can be reloaded and shared. */
async function share(): Promise<void> {
  const { changes, original } = runs
  const subject = runs.subject!
  const hash = await toHash(
    { version, digest: original.digest, subject, changes, at: runs.at() },
    original.plan,
  )
  history.replaceState(null, '', `#${hash}`)
}

async function copyLink(): Promise<void> {
  if (planControls === undefined) throw new Error('There is no run to share. Click "run" first.')
  await share()
  try {
    await navigator.clipboard.writeText(location.href)
    showStatus('The link is copied. It shows this run at the selected time.')
  } catch {
    showStatus('The address of this page is the link. It shows this run at the selected time.')
  }
}

async function openLink({
  subject: linked,
  changes: edits,
  at,
  digest,
  version: made = 'of another version',
}: SharedRun<Change>): Promise<void> {
  const go = async (): Promise<void> => {
    origin = linked.origin
    await choose(linked)
    await begin(linked, edits, at)
    if (digest !== undefined && runs.original.digest !== digest)
      showStatus(
        `This run differs from the shared one: the link was made with seedbed ${made}, and this is ${version}.`,
      )
  }
  if (linked.code === undefined) return go()
  await toggleEditor(linked.code)
  const question = element('confirm')
  question.hidden = false
  question.replaceChildren()
  addHtml(
    question,
    'p',
    '',
    'This link contains code from somebody else. Read it before you run it. It cannot use the network.',
  )
  for (const { name, text } of linked.origin?.files.slice(1) ?? [])
    addHtml(question, 'pre', '', `// ${name}\n${text}`).tabIndex = 0
  addHtml(question, 'button', '', 'run this code').addEventListener('click', () => {
    question.hidden = true
    void work(go)
  })
  showStatus('The code of this link has not run yet.')
}

function listen(): void {
  const onClick = (id: string, task: () => Promise<void>): void =>
    element(id).addEventListener('click', () => void work(task))
  onClick('run', runAgain)
  onClick('drop', () => begin(chosen()))
  onClick('search', search)
  onClick('edit', () => toggleEditor())
  onClick('play', () => handOver({ source: chosen() }))
  onClick('share', copyLink)
  element('stop').addEventListener('click', () => engine.stop())
  scenarios.addEventListener('change', () => void work(describe))
  const file = element<HTMLInputElement>('file')
  element('open').addEventListener('click', () => file.click())
  file.addEventListener('change', () => {
    const picked = file.files!.item(0)
    // Otherwise, choosing the same file again is no change.
    file.value = ''
    if (picked) void work(async () => openFile(await readText(picked)))
  })
  for (const button of document.querySelectorAll<HTMLElement>('[data-view]'))
    button.addEventListener('click', () => runs.show(button.dataset.view as Shown))
  for (const button of document.querySelectorAll<HTMLElement>('[data-fault]'))
    button.addEventListener('click', () => {
      const at = Math.round(runs.at() * 1000) / 1000
      const node = element<HTMLSelectElement>('node').value
      if (at >= runs.focused.faultsEnd) showStatus(describeFaultsEnd(runs.focused), true)
      else runs.change([...runs.changes, { kind: button.dataset.fault as 'crash', node, at, lasts: LASTS }])
    })
  addEventListener('keydown', ({ key, target, ctrlKey, metaKey, altKey }) => {
    const isTyping = (target as Element).closest('input, select, .cm-editor') !== null
    if (isTyping || ctrlKey || metaKey || altKey) return
    if (key === 'n') runs.step(1)
    if (key === 'p') runs.step(-1)
  })
  addEventListener('dragover', (event) => {
    event.preventDefault()
    document.body.classList.add('dropping')
  })
  addEventListener('dragleave', () => document.body.classList.remove('dropping'))
  addEventListener('drop', (event) => {
    event.preventDefault()
    document.body.classList.remove('dropping')
    const dropped = event.dataTransfer?.files[0]
    if (dropped !== undefined) void work(async () => openFile(await readText(dropped)))
  })
}

async function start(): Promise<void> {
  element('style').textContent = reportStyle
  scenarios.replaceChildren(...Object.keys(names).map((name) => new Option(name)))
  listen()
  if (location.hash.length > 1 && location.hash !== EXPLORE)
    return openLink(await fromHash<Change>(location.hash))
  if (given.code ?? given.failure) return openGiven(given)
  await choose(first)
  await begin(first)
}

void work(start)
