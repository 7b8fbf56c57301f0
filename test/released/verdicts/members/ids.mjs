// @ts-nocheck
const { NAME, BUGGY } = process.env
export const state = { issued: 0 }
export const next = () => `${BUGGY === 'true' ? 'id' : NAME}-${++state.issued}`

// Keeps the process alive, as a listening socket would.
setInterval(() => {}, 60_000)
