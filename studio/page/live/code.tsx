import type { JSX } from 'preact'
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { InspectorData } from '../../../src/tools/report/html/inspected-data.js'
import { Inspector } from '../../../src/tools/report/picture/inspector.js'
import { inspectorStyle } from '../../../src/tools/report/picture/inspector-style.js'
import type { Player } from './player.js'

/** The number of the last printed lines that are listed. Each step also shows its own. */
const MAX_LINES = 300

const outputStyle = `
.step { display: flex; flex-direction: column; gap: 4px; min-height: 0 } main:not(.narrow) .step .inspector { flex: 1; min-height: 0 }
.step .output { position: relative; flex: none; max-height: 74px; overflow: auto; border: 1px solid var(--line); border-radius: 6px; background: var(--card) }
.step .output button { display: block; width: 100%; padding: 0 8px; overflow: hidden; border: 0; border-radius: 0; font: 12px/24px ui-monospace, monospace; text-align: left; text-overflow: ellipsis; white-space: nowrap }
.step .output span { color: var(--soft) } .step .output [aria-current=true] { background: color-mix(in srgb, var(--accent) 12%, var(--card)); font-weight: bold }
`

/** The inspector of reports, with the last step of a lab's run up to the present frame. Its links move the player. */
export function Code({ player }: { readonly player: Player }): JSX.Element {
  const { data, frames } = player.film!.inspected!
  const root = useRef<HTMLDivElement>(null)
  const inspector = useRef<Inspector>()
  const [shown, setShown] = useState(-1)
  const moveTo = (index: number): void => {
    const frame = frames[index]
    setShown(index)
    if (player.frameAt(frame)) player.jump(frame)
    else void player.open({ ...player.play, frame })
  }
  useLayoutEffect(() => {
    inspector.current = new Inspector(root.current!, data, (step) => moveTo(data.steps.indexOf(step)))
  }, [data])
  const { position } = player
  useLayoutEffect(() => {
    const { index } = inspector.current!
    // The player shows no frame before its start, and a frame may have several steps.
    if (Math.max(frames[index], player.film!.start) === position) return
    const last = Math.max(
      0,
      frames.findLastIndex((frame) => frame <= position),
    )
    inspector.current!.show(last)
    setShown(last)
  }, [data, position])
  const select = (index: number): void => {
    inspector.current!.show(index)
    moveTo(index)
  }
  return (
    <section class="step" aria-label="the step and its code">
      <style>{inspectorStyle + outputStyle}</style>
      <div ref={root} />
      <Output data={data} shown={shown} onSelect={select} />
    </section>
  )
}

interface OutputProps {
  readonly data: InspectorData
  /** The index of the step that is shown. */
  readonly shown: number
  readonly onSelect: (index: number) => void
}

/** What the solution has printed in the run. Each line leads to its step. */
function Output({ data, shown, onSelect }: OutputProps): JSX.Element | null {
  const list = useRef<HTMLDivElement>(null)
  const lines = useMemo(
    () =>
      data.steps
        .flatMap(({ at, node, effects }, index) =>
          effects
            .filter(({ text }) => /^(prints|logs) /.test(text))
            .map(({ text }) => ({ index, at, node, text })),
        )
        .slice(-MAX_LINES),
    [data],
  )
  useLayoutEffect(() => {
    const latest = list.current?.children[lines.findLastIndex(({ index }) => index <= shown)] as
      | HTMLElement
      | undefined
    if (latest) list.current!.scrollTop = latest.offsetTop - latest.offsetHeight
  }, [lines, shown])
  if (lines.length === 0) return null
  return (
    <div ref={list} class="output" role="group" aria-label="output of the solution">
      {lines.map(({ index, at, node, text }) => (
        <button aria-current={index === shown} onClick={() => onSelect(index)}>
          <span>
            {Math.floor(at)} ms · {node}
          </span>{' '}
          {text}
        </button>
      ))}
    </div>
  )
}
