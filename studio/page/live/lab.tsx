/** The page of a lab: its task, an editor and a score sheet. */
import type { JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { LabItem } from '../../../src/tools/lab/page-data.js'
import type { Grade } from '../../engine/requests.js'
import { given, items } from '../address.js'
import { addEditor, type Editor } from '../editor.js'
import type { Grader } from './grader.js'
import { Onward } from './home.js'
import { download } from './keep.js'
import { Markdown } from './markdown.js'
import type { Player } from './player.js'
import { keyOf, store, stored } from './stored.js'

interface Props {
  readonly item: LabItem
  readonly grader: Grader
  readonly player: Player
}

const TABS = ['task', 'guide', 'score'] as const

export function LabPage({ item, grader, player }: Props): JSX.Element {
  const first = item.files.files[item.files.solution]
  const [place, editor] = [useRef<HTMLDivElement>(null), useRef<Editor>()]
  const [tab, showTab] = useState<(typeof TABS)[number]>('task')
  const [isSaved, setSaved] = useState<boolean>()
  useLayoutEffect(() => {
    const key = keyOf('solution', item)
    editor.current = addEditor(place.current!, stored(key) ?? beginningOf(item), first.name, (text) =>
      setSaved(store(key, text)),
    )
  }, [item])
  const grade = (): void => {
    showTab('score')
    void grader.grade(editor.current!.text())
  }
  const open = async (input: HTMLInputElement): Promise<void> => {
    const file = input.files?.item(0)
    if (file) editor.current!.set(textOf(new Uint8Array(await file.arrayBuffer())))
    input.value = ''
  }
  const upload = useRef<HTMLInputElement>(null)
  return (
    <div class="lab" hidden={player.film !== undefined}>
      <div class="bar">
        <a href="#/lessons">‹ course</a>
        <h1>Lab: {item.title}</h1>
      </div>
      <div class="reading">
        <div class="bar">
          {TABS.map((name) => (
            <button aria-pressed={name === tab} onClick={() => showTab(name)}>
              {name}
            </button>
          ))}
        </div>
        <section key={tab} aria-label={tab} tabIndex={0}>
          {tab === 'score' ? (
            <Sheet item={item} grader={grader} player={player} />
          ) : (
            <Markdown text={tab === 'task' ? item.task : (given.course!.guide ?? '')} />
          )}
        </section>
      </div>
      <div class="writing">
        <div class="bar">
          <button id="grade" onClick={grader.current === undefined ? grade : () => grader.stop()}>
            {grader.current === undefined ? 'grade' : 'stop'}
          </button>
          <button onClick={() => download(first.name, editor.current!.text())}>download {first.name}</button>
          <button onClick={() => upload.current!.click()}>open a file</button>
          <input ref={upload} type="file" hidden onChange={({ currentTarget }) => void open(currentTarget)} />
          <button
            onClick={() =>
              confirm('Replace your work with the code at the beginning?') &&
              editor.current!.set(beginningOf(item))
            }
          >
            start again
          </button>
        </div>
        <div ref={place} class="editor" />
        <p role="status" class={isSaved === false ? 'broken' : 'soft'}>
          {isSaved === false
            ? 'This browser does not save your work. Download it before you leave.'
            : 'Your work is saved in this browser as you type. Download it to hand it in.'}
        </p>
      </div>
    </div>
  )
}

/** Returns the student's own solution of the lab that this one continues, or else the first solution. */
function beginningOf({ continues, files: { files, solution } }: LabItem): string {
  const earlier = items.find((one): one is LabItem => one.kind === 'lab' && one.name === continues)
  return earlier ? (stored(keyOf('solution', earlier)) ?? beginningOf(earlier)) : files[solution].text
}

/** Some editors on Windows save files as UTF-16. */
const textOf = (bytes: Uint8Array): string =>
  new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8').decode(bytes)

const MARKS = { pass: '✓', fail: '✕', undecided: '?' }

function Sheet({ item, grader, player }: Props): JSX.Element {
  const { grades, current, error, files, properties } = grader
  const isComplete = current === undefined && grades.size === properties.length
  const firstLost = properties.find(({ name }) => (grades.get(name)?.verdict ?? 'pass') !== 'pass')
  const waiting = current === undefined ? 'Click "grade" to test your solution.' : `grading: ${current}`
  return (
    <div class="sheet">
      <h2 id="score" aria-live="polite" class={error && 'broken'}>
        {error || (isComplete ? grader.score : waiting)}
      </h2>
      {player.error && <p class="broken">{player.error}</p>}
      {item.stages.map((stage) => [
        <h3>{stage.name}</h3>,
        stage.properties.map(({ name, points }) => {
          const grade = grades.get(name)
          return (
            <details key={`${name} ${grade?.verdict}`} class={grade?.verdict} open={name === firstLost?.name}>
              <summary>
                <span>
                  {grade && MARKS[grade.verdict]} {name}
                </span>
                {grade ? `${grade.verdict === 'pass' ? points : 0} of ${points}` : points}
              </summary>
              {grade && <Reasons {...grade} />}
              {grade && (grade.hasRun || grade.verdict === 'pass') && (
                <button onClick={() => void player.open({ source: { lab: files!, property: name } })}>
                  watch this run
                </button>
              )}
            </details>
          )
        }),
      ])}
      {isComplete && firstLost === undefined && <Onward item={item} />}
    </div>
  )
}

function Reasons({ message, rule, method }: Grade): JSX.Element {
  return (
    <dl>
      {Object.entries({ wrong: message, rule, method }).map(
        ([name, text]) => text !== undefined && [<dt>{name}</dt>, <dd>{text}</dd>],
      )}
    </dl>
  )
}
