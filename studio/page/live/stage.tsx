import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { Card, Film, FilmMessage, Row } from '../../engine/live/film.js'
import { between, type Box, centreOf, labelNear, type Point, type Seat, seatsOf, STAGE } from './layout.js'
import type { Player } from './player.js'

export type Picked =
  | { readonly node: string }
  | { readonly message: FilmMessage }
  | { readonly list: 'messages' | 'partition' | 'keep' | 'checks' }

interface Props {
  readonly player: Player
  readonly pick: (picked: Picked) => void
}

export const underWay = ({ film, position }: Player): FilmMessage[] =>
  film!.messages.filter(({ sent, end }) => sent.frame <= position && (end?.frame ?? Infinity) > position)

/** Returns the frame with which the present is compared: that of the lesson's previous step, or else the previous one. */
export const frameBefore = ({ film, position, step }: Player): number =>
  film!.driver === 'lesson' ? (film!.captions[step.number - 2]?.frame ?? -1) : position - 1

/** Leaves out the nodes of a grader that never speak. */
export const shownNodes = ({ nodes, messages }: Film): Film['nodes'] =>
  nodes.filter(
    ({ id, isOfGrader }) => !isOfGrader || messages.some(({ from, to }) => from === id || to === id),
  )

/** Returns the class that colours a role. Its text says the same. */
export function toneOf(role: string | undefined): string {
  if (role === undefined || /^(follower|acceptor|participant|not )|closed$/.test(role)) return 'usual'
  if (/^(lead|primary|coordinat)|half-open/.test(role)) return 'leads'
  return /committed|learned/.test(role) ? 'done' : /aborted|open$/.test(role) ? 'stopped' : 'other'
}

const styleOf = ({ x, y, width, height }: Box): JSX.CSSProperties => ({ left: x, top: y, width, height })

/** The nodes with their state, and the messages between them. A line that is drawn across it makes a partition. */
export function Stage({ player, pick }: Props): JSX.Element {
  const { frame, position, now } = player
  const film = player.film!
  const nodes = shownNodes(film)
  const seats = seatsOf(
    ...([false, true].map((wanted) =>
      nodes.flatMap(({ id, isClient }) => (isClient === wanted ? id : [])),
    ) as [string[], string[]]),
  )
  const since = frameBefore(player)
  const lost = film.messages.filter(
    ({ end }) =>
      end?.isLost && end.frame > since && end.frame <= position && frame.at - end.at <= film.latency,
  )
  const messages = [...underWay(player), ...lost.slice(-3)]
  const labels = useLabels(messages, seats)
  const drawing = useDrawing(player, seats)
  const cuts = frame.cuts.filter(
    ([a, b]) => seats.has(a) && seats.has(b) && (a < b || !frame.cuts.some(([c, d]) => c === b && d === a)),
  )
  return (
    <section class="stage" aria-label="nodes and messages">
      <svg {...STAGE} {...drawing.handlers} aria-hidden="true">
        {cuts.map(([a, b]) => (
          <Cut from={centreOf(seats.get(a)!)} to={centreOf(seats.get(b)!)} />
        ))}
        {messages.map((message) => {
          const [from, to] = [seats.get(message.from)!.port, seats.get(message.to)!.port]
          const via = labels.has(message.id) ? centreOf(labels.get(message.id)!) : between(from, to)
          const length = Math.max(film.latency, (message.end?.at ?? 0) - message.sent.at) || 1
          const part = 0.06 + 0.8 * Math.min(1, (now - message.sent.at) / length)
          const dot = part < 0.5 ? between(from, via, 2 * part) : between(via, to, 2 * part - 1)
          if (lost.includes(message))
            return <path class="way lost" d={`M${from.x} ${from.y}L${via.x} ${via.y}`} />
          return [
            <path
              class="way"
              d={`M${from.x} ${from.y}L${via.x} ${via.y}L${to.x} ${to.y}`}
              marker-end="url(#head)"
            />,
            <circle class="dot" cx={dot.x} cy={dot.y} r={7} />,
          ]
        })}
        {drawing.line && <Cut {...drawing.line} />}
      </svg>
      {nodes.map((node) => {
        const [i, seat] = [film.nodes.indexOf(node), seats.get(node.id)!]
        return (
          <button
            key={node.id}
            data-node={node.id}
            class={`node ${frame.cards[i].status}`}
            style={styleOf(seat)}
            onClick={() => pick({ node: node.id })}
          >
            <NodeCard
              node={node}
              card={frame.cards[i]}
              before={player.frameAt(since)?.cards[i]}
              now={now}
              lines={Math.floor((seat.height - 40) / 24)}
            />
          </button>
        )
      })}
      {messages.map(
        (message) =>
          labels.has(message.id) && (
            <button
              key={message.id}
              class={`message ${lost.includes(message) ? 'lost' : ''}`}
              style={styleOf(labels.get(message.id)!)}
              onClick={() => pick({ message })}
            >
              <b>
                {lost.includes(message) && '✕ '}
                {message.name}
              </b>
              <span>
                {message.from}→{message.to} {lost.includes(message) ? 'is lost' : message.label}
              </span>
            </button>
          ),
      )}
      {labels.size < messages.length && (
        <button class="more" onClick={() => pick({ list: 'messages' })}>
          {messages.length - labels.size} more messages
        </button>
      )}
    </section>
  )
}

/** Gives each message a box for its label, which it keeps. */
function useLabels(
  messages: readonly FilmMessage[],
  seats: ReadonlyMap<string, Seat>,
): ReadonlyMap<number, Box> {
  const known = useRef(new Map<string, Box>())
  const keyOf = ({ id, from, to }: FilmMessage): string => `${seats.size} ${id} ${from} ${to}`
  const keys = new Set(messages.map(keyOf))
  const boxes = (known.current = new Map([...known.current].filter(([key]) => keys.has(key))))
  for (const message of messages.filter((one) => !boxes.has(keyOf(one)))) {
    const box = labelNear(
      between(seats.get(message.from)!.port, seats.get(message.to)!.port),
      [...seats.values()],
      [...boxes.values()],
    )
    if (box === undefined) break
    boxes.set(keyOf(message), box)
  }
  return new Map(
    messages.flatMap((one) => (boxes.has(keyOf(one)) ? [[one.id, boxes.get(keyOf(one))!] as const] : [])),
  )
}

interface Line {
  readonly from: Point
  readonly to: Point
}

/** The shortest line that counts as drawn. */
const STROKE = 60

function useDrawing(
  player: Player,
  seats: ReadonlyMap<string, Seat>,
): { line: Line | undefined; handlers: JSX.DOMAttributes<SVGSVGElement> } {
  const line = useRef<Line>()
  const pointOf = ({ clientX, clientY, currentTarget }: JSX.TargetedPointerEvent<SVGSVGElement>): Point => {
    const { x, y, width } = currentTarget.getBoundingClientRect()
    return { x: ((clientX - x) * STAGE.width) / width, y: ((clientY - y) * STAGE.width) / width }
  }
  const handlers: JSX.DOMAttributes<SVGSVGElement> = {
    onPointerDown(event) {
      if (player.film!.driver === 'grader') return
      event.currentTarget.setPointerCapture(event.pointerId)
      line.current = { from: pointOf(event), to: pointOf(event) }
      player.hold()
    },
    onPointerMove(event) {
      if (line.current === undefined) return
      line.current = { ...line.current, to: pointOf(event) }
      player.onChange()
    },
    onPointerUp() {
      if (line.current === undefined) return
      const { from, to } = line.current
      line.current = undefined
      const groups: string[][] = [[], []]
      for (const { id } of player.film!.nodes.filter(({ isClient }) => !isClient)) {
        const { x, y } = centreOf(seats.get(id)!)
        groups[Number((to.x - from.x) * (y - from.y) > (to.y - from.y) * (x - from.x))].push(id)
      }
      if (Math.hypot(to.x - from.x, to.y - from.y) > STROKE && groups.every(({ length }) => length > 0))
        void player.act({ kind: 'partition', groups })
      player.onChange()
    },
  }
  return { line: line.current, handlers }
}

function Cut({ from, to }: Line): JSX.Element {
  const { x, y } = between(from, to)
  return (
    <g class="cut">
      <path d={`M${from.x} ${from.y}L${to.x} ${to.y}`} stroke-dasharray="3 7" />
      <path d={`M${x - 9} ${y - 9}l18 18m0 -18l-18 18`} stroke-width={5} />
    </g>
  )
}

interface CardProps {
  readonly node: Film['nodes'][number]
  readonly card: Card
  readonly before: Card | undefined
  readonly now: number
  /** The number of lines below the name. */
  readonly lines: number
}

function NodeCard({ node, card, before = card, now, lines }: CardProps): JSX.Element {
  const { status, role, rows, timers, operation } = card
  const name = <b class="name">{node.id}</b>
  if (node.isOfGrader) return <span class="head">{name} the grader</span>
  if (node.isClient && status === 'up')
    return (
      <span class="head">
        {name}
        <span class={operation === before.operation ? '' : 'changed'}>
          {operation
            ? `${operation.request} ${operation.answer === undefined ? '… waits' : `→ ${operation.answer}`}`
            : 'client'}
        </span>
      </span>
    )
  const badge = status === 'down' ? '✕ crashed' : status === 'paused' ? 'paused' : role
  // One timer fits. The order of names keeps it the same one, whichever is due next.
  const timer = timers.toSorted((a, b) => (a.name < b.name ? -1 : 1)).at(0)
  return (
    <>
      <span class="head">
        {name}
        {badge && <span class={`role ${status === 'up' ? toneOf(role) : 'off'}`}>{badge}</span>}
      </span>
      {rows.slice(0, lines - (timer ? 1 : 0)).map((row, i) => (
        <RowView
          row={row}
          isChanged={before.rows[i]?.text !== row.text}
          most={rows.length < lines - 1 ? 5 : 2}
        />
      ))}
      {timer && lines > 0 && (
        <span class="timer">
          <span>{timer.name.split('/')[0]} timer</span>
          <span class="rest">
            <span style={{ width: `${Math.max(0, (100 * (timer.due - now)) / (timer.due - timer.set))}%` }} />
          </span>
        </span>
      )}
    </>
  )
}

/** @param most - the number of boxes of usual width that fit */
export function RowView({
  row: { name, text, boxes },
  isChanged = false,
  most = Infinity,
}: {
  readonly row: Row
  readonly isChanged?: boolean
  readonly most?: number
}): JSX.Element {
  const widest = Math.max(1, ...(boxes ?? []).map((box) => box.text.length))
  const shown = boxes?.slice(-Math.max(1, Math.floor((most * 9) / (widest + 3))))
  return (
    <span class={`row ${isChanged ? 'changed' : ''} ${most > 2 ? 'wraps' : ''}`}>
      <span class="field">{name}</span>
      {shown === undefined ? (
        <b>{text}</b>
      ) : (
        [
          shown.length < boxes!.length && '…',
          ...shown.map((box) => <span class={`box ${box.isFinal ? 'final' : ''}`}>{box.text}</span>),
        ]
      )}
    </span>
  )
}
