/** The style of the inspector. The page defines its height, and the colours `--ground`, `--card`, `--ink`, `--line`, `--soft` and `--accent`. */
export const inspectorStyle = `
.inspector { display: grid; grid-template: auto minmax(0, 4fr) minmax(0, 5fr) / minmax(0, 4fr) minmax(0, 5fr); gap: 6px 14px; font-size: 13px; line-height: 1.4; --marked: light-dark(#fff3bf, #453a0e) }
.inspector .head { grid-column: 1 / -1; display: flex; flex-wrap: wrap; gap: 6px; align-items: center } .inspector .head button { padding: 3px 10px }
.inspector h2 { flex: 1 1 240px; margin: 0; font-size: 15px; overflow-wrap: anywhere } .inspector h3 { margin: 0; font-size: 13px } .inspector .value + h3, .inspector h3 + h3 { margin-top: 6px }
.inspector [aria-disabled=true] { opacity: .45; cursor: default } .inspector > [role=group] { position: relative; overflow: auto; outline-offset: -2px }
.inspector ol { margin: 0; padding: 0; list-style: none } .inspector li { padding: 0 0 2px; border-top: 1px solid var(--line); overflow-wrap: anywhere }
.inspector .link { margin-right: 8px; padding: 0; border: 0; border-radius: 0; background: none; color: var(--accent); font-weight: normal; text-decoration: underline; white-space: nowrap; min-height: 24px }
.inspector :is(.value, .printed, table, .line, details > summary) { font: 12px/1.5 ui-monospace, monospace }
.inspector :is(.value, td, .code) { white-space: pre-wrap; overflow-wrap: anywhere } .inspector summary { cursor: pointer }
.inspector li > .value { display: block } .inspector b .value { font-weight: bold } .inspector summary.value { padding: 3px 0; overflow: hidden; text-overflow: ellipsis; white-space: nowrap } .inspector .printed { font-weight: bold }
.inspector table { width: 100%; table-layout: fixed; border-collapse: collapse } .inspector :is(th, td) { padding: 1px 4px; border-top: 1px solid var(--line); text-align: left; vertical-align: top }
.inspector th { color: var(--ink); font-weight: normal; white-space: normal; overflow-wrap: anywhere } .inspector tr > :first-child { width: 33% } .inspector th[scope=col] { border: 0; color: var(--soft); white-space: nowrap }
.inspector tr > :last-child { width: 68px; text-align: right } .inspector td .link { margin: -2px 0 } .inspector tr { height: 24px } .inspector .differs { background: var(--marked) }
.inspector .source { grid-column: 1 / -1; border: 1px solid var(--line); border-radius: 6px; background: var(--card) } .inspector .source p { margin: 8px; color: var(--soft) }
.inspector .source h3 { position: sticky; top: 0; z-index: 1; padding: 2px 8px; border-bottom: 1px solid var(--line); background: var(--ground) }
.inspector .source summary { padding: 3px 0 3px 46px; background: var(--ground); color: var(--soft) }
.inspector .line { display: flex; border-left: 4px solid transparent; tab-size: 2 } .inspector .number { flex: none; width: 42px; padding-right: 10px; color: var(--soft); text-align: right; user-select: none }
.inspector .line.effect { border-color: var(--accent); background: color-mix(in srgb, var(--accent) 12%, var(--card)) } .inspector .line.caller { border-color: var(--accent) } .inspector .line.assignment { border-color: var(--accent); background: var(--marked) }
.inspector :is(.effect, .assignment) .number { color: var(--ink) } .inspector .current .number { font-weight: bold; text-decoration: underline }
.inspector .code i { display: inline-block; margin-left: 14px; padding: 0 6px; border-radius: 8px; background: var(--card); color: var(--accent); font: 11.5px/1.4 ui-sans-serif, system-ui, sans-serif; user-select: none }
@media (max-width: 700px) { .inspector { grid-template: none / minmax(0, 1fr); height: auto !important } .inspector > [role=group] { max-height: 50vh } }
`
