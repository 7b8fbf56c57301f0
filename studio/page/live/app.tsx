/** Starts the live view: the list of lessons, or a play. */
import { type JSX, render } from 'preact'
import type { Source } from '../../engine/live/film.js'
import type { Answers } from '../../engine/requests.js'
import { EXPLORE, given, handOver, isEmbedded, type Kept, lessonAddress, wantedPlay } from '../address.js'
import { Player, prefersStillness } from './player.js'
import { Screen } from './screen.js'
import style from './style.css'

const player = new Player()
const root = document.createElement('main')
let lessons: Answers['lessons'] | undefined
/** The play of a link whose code has not been confirmed. */
let unconfirmed: Kept | undefined

function Home({ all }: { readonly all: Answers['lessons'] }): JSX.Element {
  const links = (wanted: boolean): JSX.Element[] =>
    all
      .filter(({ isChallenge }) => isChallenge === wanted)
      .map(({ name, title }) => <a href={lessonAddress(name)}>{title}</a>)
  return (
    <div class="home">
      <h1>seedbed studio</h1>
      <h2>Watch a lesson</h2>
      <div>{links(false)}</div>
      <h2>Break it yourself: one rule is missing</h2>
      <div>{links(true)}</div>
      <h2>Go further</h2>
      <div>
        <button
          onClick={() => void handOver({ source: { scenario: 'raft-kv', parameters: { clients: 2 } } })}
        >
          Play five Raft servers
        </button>
        <a href={EXPLORE}>Explore any scenario or failure</a>
      </div>
    </div>
  )
}

const codeIn = ({ code, lab }: Source): string =>
  [code === undefined ? [] : `${code}\n`, lab?.files.map(({ name, text }) => `// ${name}\n${text}`) ?? []]
    .flat()
    .join('\n')

function App(): JSX.Element {
  if (player.film !== undefined) return <Screen player={player} />
  if (lessons !== undefined) return <Home all={lessons} />
  return (
    <div class="home">
      <h1>seedbed studio</h1>
      <p role="status" class={player.error && 'broken'}>
        {player.error ||
          (unconfirmed
            ? 'This link contains code. Read it before you run it. It cannot use the network.'
            : player.notice || 'loading')}
      </p>
      {player.busy > 0 ? (
        <button onClick={() => player.engine.stop()}>stop</button>
      ) : (
        unconfirmed && <button onClick={() => void player.open(unconfirmed!)}>run this code</button>
      )}{' '}
      <a href="#/lessons">lessons</a>
      {unconfirmed && <pre tabIndex={0}>{codeIn(unconfirmed.source)}</pre>}
    </div>
  )
}

/** The view is made for 1280 × 720, and grows with the window. In a very small window it scrolls, but in a frame it shrinks. */
const zoom = (): number =>
  isEmbedded
    ? innerWidth / parseFloat(getComputedStyle(root).getPropertyValue('--width'))
    : Math.max(0.8, Math.min(innerWidth / 1280, innerHeight / 720))

function draw(): void {
  root.style.setProperty('zoom', String(zoom()))
  root.ariaBusy = String(player.busy > 0)
  render(<App />, root)
}

const KEYS: Readonly<Partial<Record<string, 1 | -1>>> = {
  ArrowRight: 1,
  PageDown: 1,
  ArrowLeft: -1,
  PageUp: -1,
}

function onKey(event: KeyboardEvent): void {
  const target = event.target as Element
  if (
    player.film === undefined ||
    event.altKey ||
    event.ctrlKey ||
    event.metaKey ||
    target.closest('dialog, select')
  )
    return
  const by = KEYS[event.key]
  if (by !== undefined) player.move(by)
  else if (event.key === ' ' && !target.closest('button')) player.toggle()
  else return
  event.preventDefault()
}

/** Loads the script that `seedbed studio` rewrites after each change. A page from the disk cannot fetch a file. */
function watch({ script, nonce }: NonNullable<typeof given.watch>): void {
  let known = JSON.stringify(given.play!.source)
  Reflect.set(globalThis, 'seedbedSource', (source: Source) => {
    if (JSON.stringify(source) === known) return
    known = JSON.stringify(source)
    void player.reload(source)
  })
  setInterval(() => {
    const remove = (): void => element.remove()
    const element = Object.assign(document.createElement('script'), {
      src: `${script}?${performance.now()}`,
      nonce,
      onload: remove,
      onerror: remove,
    })
    document.head.append(element)
  }, 400)
}

async function start(): Promise<void> {
  const play = await wantedPlay()
  if (play === undefined) return void (lessons = await player.engine.ask({ kind: 'lessons' }))
  const code = codeIn(play.source)
  if (code !== '' && code !== codeIn(given.play?.source ?? given)) return void (unconfirmed = play)
  if (given.watch && code !== '') watch(given.watch)
  await player.open(play)
  if (isEmbedded && player.film !== undefined && !prefersStillness()) player.toggle()
}

for (const sheet of document.querySelectorAll('style')) sheet.textContent = sheet.id === 'style' ? style : ''
if (isEmbedded) Object.assign(root, { className: 'embedded', ariaLabel: 'lesson' })
document.querySelector('main')!.replaceWith(root)
player.onChange = draw
addEventListener('resize', draw)
addEventListener('keydown', onKey)
void player.work(start)
