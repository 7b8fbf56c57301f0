import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { Caption } from '../../engine/live/film.js'
import { isEmbedded } from '../address.js'
import { Diagram } from './diagram.js'
import { Menu, moveText } from './menu.js'
import type { Player } from './player.js'
import { type Picked, Stage } from './stage.js'

interface Props {
  readonly player: Player
  readonly pick: (picked: Picked) => void
}

const SPEEDS = [0.25, 0.5, 1, 2, 4, 16]
/** The number of characters of the names of checks that fit into the heading. */
const OF_CHECKS = 64

/** The whole live view of a play. */
export function Screen({ player }: Pick<Props, 'player'>): JSX.Element {
  const [picked, setPicked] = useState<Picked>()
  const pick = (next: Picked): void => {
    player.hold()
    setPicked(next)
  }
  return (
    <>
      <Heading player={player} pick={pick} />
      <Words player={player} />
      <div class="middle">
        <Stage player={player} pick={pick} />
        <Diagram player={player} />
      </div>
      <Controls player={player} pick={pick} />
      {picked && (
        <Menu
          key={picked}
          player={player}
          picked={picked}
          onClose={() => setPicked((open) => (open === picked ? undefined : open))}
        />
      )}
    </>
  )
}

function Heading({ player, pick }: Props): JSX.Element {
  const { title, checks, broken: all, lab } = player.film!
  const broken = all.flatMap(({ frame, check }) => (frame <= player.position ? check : []))
  const holding = checks.filter((name) => !broken.includes(name))
  const fits = [...broken, ...holding].join('').length <= OF_CHECKS / (lab ? 2 : 1)
  return (
    <div class="bar">
      {!isEmbedded && <a href="#/lessons">‹ lessons</a>}
      <h1>{title}</h1>
      {lab && (
        <select
          aria-label="property"
          value={lab.property}
          onChange={({ currentTarget }) =>
            void player.open({ source: { ...player.play.source, property: currentTarget.value } })
          }
        >
          {lab.properties.map((name) => (
            <option>{name}</option>
          ))}
        </select>
      )}
      <button class="checks" onClick={() => pick({ list: 'checks' })}>
        {broken.slice(0, 3).map((name) => (
          <span class="check broken">✕ {name}</span>
        ))}
        {(fits && checks.length > 0 ? holding : [`${holding.length} checks`]).map((name) => (
          <span class="check">✓ {name}</span>
        ))}
      </button>
    </div>
  )
}

const VERDICTS: Readonly<Record<string, string>> = {
  pass: '✓ Passed',
  fail: '✕ Failed',
  undecided: '? Undecided',
}

/** The caption, and below it a question, a violation or a notice. */
function Words({ player }: Pick<Props, 'player'>): JSX.Element {
  const { position, error, notice } = player
  const { driver, isChallenge, lab, broken: all } = player.film!
  const { caption } = player.step
  const broken = all.find(({ frame }) => frame <= position)
  const ofViewer = isChallenge
    ? broken
      ? 'Solved: you have violated the guarantee.'
      : caption?.text
    : 'You decide what happens. Click a node or a message, or draw a line between servers.'
  const text =
    driver === 'lesson'
      ? caption!.text
      : driver === 'grader'
        ? `${VERDICTS[lab!.verdict]}. ${lab!.text}`
        : ofViewer
  const question = driver === 'lesson' && !isEmbedded && caption!.frame === position && caption!.question
  const remark = error || notice || (driver !== 'lesson' && broken?.message)
  return (
    <div class="words" aria-live="polite">
      <p class={`caption ${driver}`}>{text}</p>
      {remark ? (
        <p class={`remark ${remark === notice ? '' : 'broken'}`} title={remark}>
          {remark}
        </p>
      ) : (
        question && <Question key={position} {...question} />
      )}
    </div>
  )
}

function Question({ text, choices, answer }: NonNullable<Caption['question']>): JSX.Element {
  const [chosen, choose] = useState<string>()
  return (
    <p class="question">
      <b>{text}</b>
      {choices.map((choice) => (
        <button aria-pressed={choice === chosen} onClick={() => choose(choice)}>
          {choice}
        </button>
      ))}
      {chosen !== undefined &&
        (chosen === answer ? '✓ Right. The next step shows it.' : '✕ No. The next step shows why.')}
    </p>
  )
}

function Controls({ player, pick }: Props): JSX.Element {
  const { driver, captions, nodes, lab, start } = player.film!
  const { source } = player.play
  const hint = async (): Promise<void> => {
    const moves = await player.findHint()
    if (moves)
      player.tell(
        moves.length === 0
          ? 'A check is already violated.'
          : `Hint: ${moveText(moves[0], player)}. Moves after that: ${moves.length - 1}.`,
      )
  }
  return (
    <div class="bar">
      <button id="back" aria-disabled={player.position <= start} onClick={() => player.move(-1)}>
        ← back
      </button>
      <button id="toggle" onClick={() => player.toggle()}>
        {player.goal === undefined ? '▶ play' : '❚❚ pause'}
      </button>
      <button id="next" aria-disabled={player.position >= player.last} onClick={() => player.move(1)}>
        next →
      </button>
      <select
        aria-label="speed"
        value={player.speed}
        onChange={({ currentTarget }) => (player.speed = Number(currentTarget.value))}
      >
        {SPEEDS.map((speed) => (
          <option value={speed}>{speed}×</option>
        ))}
      </select>
      <span id="place">
        {driver === 'lesson'
          ? `step ${player.step.number} of ${captions.length}`
          : `event ${player.position - start}`}{' '}
        · {Math.floor(player.now)} ms
      </span>
      {player.busy > 0 && <button onClick={() => player.engine.stop()}>stop</button>}
      {driver === 'viewer' ? (
        <>
          <button onClick={() => void player.act({ kind: 'advance', ms: 1000 })}>wait 1 s</button>
          <button onClick={() => pick({ list: 'partition' })}>partition</button>
          <button onClick={() => void player.act({ kind: 'heal' })}>heal</button>
          <button onClick={() => void hint()}>hint</button>
          <button
            onClick={() =>
              void player.open({ source, ...(player.play.after !== undefined && { frame: start }) })
            }
          >
            {lab ? 'to the grader' : player.play.after === undefined ? 'start again' : 'to the lesson'}
          </button>
        </>
      ) : (
        <>
          {lab && <button onClick={() => void player.open({ source, frame: start })}>from the start</button>}
          {nodes.every(({ isOfGrader }) => !isOfGrader) && (
            <button onClick={() => void player.act()}>{lab ? 'play it by hand' : 'take over'}</button>
          )}
        </>
      )}
      {!isEmbedded && <button onClick={() => pick({ list: 'keep' })}>keep</button>}
    </div>
  )
}
