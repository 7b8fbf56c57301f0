export const one = 1
export let live = 1
export function grow() {
  live++
}
export default class Shop {}
