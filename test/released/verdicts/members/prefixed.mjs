// @ts-nocheck
export { prefixOf } from './bounds.mjs'
