import type { JSX } from 'preact'
import type { Course } from '../../../src/tools/lab/page-data.js'
import { EXPLORE, given, handOver, type Item, itemAddress, items } from '../address.js'
import { Markdown } from './markdown.js'
import { keyOf, stored, switchTheme } from './stored.js'

/** The index of a course. */
export function Home({ course }: { readonly course: Course }): JSX.Element {
  return (
    <div class="home">
      <div class="bar">
        <h1>{course.title}</h1>
        <button onClick={switchTheme}>light or dark</button>
      </div>
      <Markdown text={course.text} />
      {course.weeks.map((week) => (
        <section>
          {week.title && <h2>{week.title}</h2>}
          <Markdown text={week.text} />
          <div class="items">
            {week.items.map((item) => (
              <a href={itemAddress(item)} class={item.kind}>
                <span>
                  {item.kind} <b>{stored(keyOf('progress', item))}</b>
                </span>
                {item.title}
              </a>
            ))}
          </div>
        </section>
      ))}
      <h2>Go further</h2>
      <div class="items">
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

/** The links at the end of an item: to the next one, and to the lab of its week. */
export function Onward({ item }: { readonly item: Item }): JSX.Element {
  const next = items.at(items.indexOf(item) + 1)
  const week = given.course!.weeks.find((one) => one.items.includes(item))!.items
  const lab = week.slice(week.indexOf(item) + 2).find(({ kind }) => kind === 'lab')
  return (
    <p class="onward">
      {next ? (
        <a href={itemAddress(next)}>
          Next {next.kind}: {next.title} ›
        </a>
      ) : (
        <a href="#/lessons">This is the end. Back to the index ›</a>
      )}
      {lab && (
        <span>
          It leads to the lab <a href={itemAddress(lab)}>{lab.name}</a>.
        </span>
      )}
    </p>
  )
}
