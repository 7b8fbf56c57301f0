import { a } from './circle-a.mjs'
export const b = 'b'
export const early = (() => {
  try {
    return a
  } catch (error) {
    return `${error.name}: ${error.message}`
  }
})()
