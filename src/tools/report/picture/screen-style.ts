import { inspectorStyle } from './inspector-style.js'

/** The style of `renderRunSection`. On a wide screen its panes fill the window and scroll separately. On a narrow one they are stacked. */
export const screenStyle = `${inspectorStyle}
main { max-width: none; padding: 0 10px } main > :not(.screen) { max-width: 1320px; margin-inline: auto } main > .columns { margin-bottom: 40px }
.screen { padding: 8px 0 10px } .screen, .panes, .panes > div { display: flex; flex-direction: column; gap: 8px; min-width: 0; min-height: 0 } .screen .card:not(.steps .card, .tabs) { padding: 6px 10px }
.screen > header { display: flex; flex-wrap: wrap; gap: 2px 16px; align-items: baseline; font-size: 13px; overflow-wrap: anywhere } .screen > header p { margin: 0 } .screen h1 { font-size: 18px } .screen .verdict { padding: 1px 10px; font-size: 13px; vertical-align: 2px }
.screen .broken { flex: none; max-width: 100%; max-height: 19vh; margin: 0; overflow: auto; overflow-wrap: anywhere; font-size: 14px } .screen .broken p { display: inline; margin: 0 6px } .screen .broken pre { max-height: none }
@media screen { .screen .list td div { contain: inline-size; overflow: hidden; text-overflow: ellipsis } .screen .list tr:not([aria-current]) td { white-space: nowrap } .screen .list [aria-current] td div { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 5 } .screen .list .nodes { max-width: 9em; overflow: hidden; text-overflow: ellipsis } }
.screen .list td { padding-block: 1px; line-height: 16px } .screen .steps .list { max-height: 50vh }
.toolbar [type=search] { width: 170px; padding: 2px 8px; border: 1px solid var(--line); border-radius: 6px; background: var(--ground); color: inherit; font: inherit } .toolbar label { cursor: pointer } .toolbar [type=checkbox] { margin: 0; vertical-align: -2px }
#picture { display: grid; grid-auto-columns: 100%; grid-auto-rows: max-content } #picture :is(.missing, .detail, .types) { order: 1 } #picture :is(.controls, .overview) { margin-bottom: 4px } #picture .controls { row-gap: 2px; font-size: 12px } #picture .detail { min-height: 0; margin: 0 0 6px; font: 12px/1.5 system-ui, sans-serif } #picture .legend span { margin-right: 4px }
#step { grid-template: auto minmax(0, 1fr) / minmax(0, 5fr) minmax(0, 9fr) } #step h2 { font-size: 14px } #step .head button { padding: 2px 8px; font-size: 12px }
.tabs { display: grid; grid-template: auto minmax(0, 1fr) / minmax(0, 1fr); max-height: 70vh; padding: 0; font-size: 13px } .tabs nav { display: flex; padding: 0 4px; border-bottom: 1px solid var(--line) }
.tabs nav button { padding: 5px 10px; border: 0; border-radius: 0; color: var(--soft) } .tabs nav [aria-pressed=true] { box-shadow: inset 0 -2px var(--accent); color: var(--ink); font-weight: 650 }
.panel { grid-area: 2 / 1; padding: 8px 10px; overflow: auto; visibility: hidden; outline-offset: -2px } .panel.open { visibility: visible } .panel:has(> .source) { display: grid; grid-template: 100% / 100%; padding: 0 } .panel > .source { border: 0; border-radius: 0 }
.panel :is(h2, h3, p):not(.source *, .view *) { margin: 0 0 6px; font-size: 13px } .panel :is(.views, table:not(.view *)) { font-size: 13px } .panel .states { grid-auto-flow: row; grid-template-columns: repeat(auto-fill, minmax(250px, 1fr)) }
.plan { padding-left: 18px; font: 12px/1.6 ui-monospace, monospace; overflow-wrap: anywhere } .states-only > :is(h3, .events) { display: none }
@media (min-width: 1000px) and (max-height: 899px) { #picture .overview { order: 1 } }
@media (max-width: 999px) { .panes > div { display: contents } #picture { order: 1 } }
@media screen and (min-width: 1000px) and (min-height: 560px) {
  .screen { height: 100vh } .panes { flex: 1; flex-direction: row } .panes > div { flex: 41 1 0 } .panes > :first-child { flex-grow: 59 }
  .screen .steps { flex: 1; min-height: 0 } .screen .steps .card { height: 100% } .screen .steps .list { max-height: none }
  #picture { flex: none; max-height: 47%; overflow: hidden auto; scrollbar-gutter: stable } #step { flex: 0 0 40%; min-height: 0 } .tabs { flex: 1; max-height: none; min-height: 0 }
}
`
