/** The style of the inspector. The page defines its height, and the colours `--ground`, `--card`, `--ink`, `--line`, `--soft` and `--accent`. */
export const inspectorStyle = `
.inspector { display: grid; grid-template: auto minmax(0, 4fr) minmax(0, 5fr) / minmax(0, 4fr) minmax(0, 5fr); gap: 6px 14px; font-size: 13px; line-height: 1.4 } .inspector, .source { --marked: light-dark(#fff3bf, #453a0e) }
.inspector .head { grid-column: 1 / -1; display: flex; flex-wrap: wrap; gap: 6px; align-items: center } .inspector .head button { padding: 3px 10px }
.inspector h2 { flex: 1 1 240px; margin: 0; font-size: 15px; overflow-wrap: anywhere } .inspector h3 { margin: 0; font-size: 13px } .inspector .value + h3, .inspector h3 + h3 { margin-top: 6px }
.inspector [aria-disabled=true] { opacity: .45; cursor: default } .inspector > [role=group] { position: relative; overflow: auto; outline-offset: -2px }
.inspector ol { margin: 0; padding: 0; list-style: none } .inspector li { padding: 0 0 2px; border-top: 1px solid var(--line); overflow-wrap: anywhere }
.inspector .link { margin-right: 8px; padding: 0; border: 0; border-radius: 0; background: none; color: var(--accent); font-weight: normal; text-decoration: underline; white-space: nowrap; min-height: 24px }
.inspector :is(.value, .printed, table, details > summary), .source :is(.line, summary) { font: 12px/1.5 ui-monospace, monospace }
.inspector :is(.value, td), .source .code { white-space: pre-wrap; overflow-wrap: anywhere } .inspector summary { cursor: pointer }
.inspector li > .value { display: block } .inspector b .value { font-weight: bold } .inspector summary.value { padding: 3px 0; overflow: hidden; text-overflow: ellipsis; white-space: nowrap } .inspector .printed { font-weight: bold }
.inspector table { width: 100%; table-layout: fixed; border-collapse: collapse } .inspector :is(th, td) { padding: 1px 4px; border-top: 1px solid var(--line); text-align: left; vertical-align: top }
.inspector th { color: var(--ink); font-weight: normal; white-space: normal; overflow-wrap: anywhere } .inspector tr > :first-child { width: 37% } .inspector th[scope=col] { border: 0; color: var(--soft); white-space: nowrap }
.inspector tr > :last-child { width: 68px; text-align: right } .inspector td .link { margin: -2px 0 } .inspector tr { height: 24px } .inspector .differs { background: var(--marked) }
.source { position: relative; grid-column: 1 / -1; overflow: auto; outline-offset: -2px; border: 1px solid var(--line); border-radius: 6px; background: var(--card) } .source p { margin: 8px; color: var(--soft) }
.source h3 { margin: 0; font-size: 13px; position: sticky; top: 0; z-index: 1; padding: 2px 8px; border-bottom: 1px solid var(--line); background: var(--ground) }
.source h3 span { margin-left: 10px; color: var(--soft); font-weight: normal } .source summary { padding: 3px 0 3px 46px; background: var(--ground); color: var(--soft) }
.source .line { display: flex; border-left: 4px solid transparent; tab-size: 2 } .source .number { flex: none; width: 42px; padding-right: 10px; color: var(--soft); text-align: right; user-select: none }
.source .line.effect { border-color: var(--accent); background: color-mix(in srgb, var(--accent) 12%, var(--card)) } .source .line.caller { border-color: var(--accent) } .source .line.assignment { border-color: var(--accent); background: var(--marked) }
.source :is(.effect, .assignment) .number { color: var(--ink) } .source .current .number { font-weight: bold; text-decoration: underline }
.source .code { padding-left: 4em; text-indent: -4em } .source .code i { display: inline-block; text-indent: 0; margin-left: 14px; padding: 0 6px; border-radius: 8px; background: var(--card); color: var(--accent); font: 12px/1.4 ui-sans-serif, system-ui, sans-serif; user-select: none }
.code .keyword { color: light-dark(#7a1f8f, #d9a9f2) } .code .string { color: light-dark(#9a3412, #f2b380) } .code .literal { color: light-dark(#11603a, #8fd9ab) } .code .call { color: light-dark(#1c4f94, #9cc4f5) } .code .comment { color: light-dark(#565d51, #b9c0b6); font-style: italic }
@media (max-width: 700px) { .inspector { grid-template: none / minmax(0, 1fr) !important; height: auto !important } .inspector > [role=group] { max-height: 50vh } }
`
