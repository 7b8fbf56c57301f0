import { b } from './circle-b.mjs'
export const a = 'a'
export const seen = () => b
