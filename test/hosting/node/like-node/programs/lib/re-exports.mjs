export * from './values.mjs'
export * as all from './values.mjs'
export { one as uno, default } from './values.mjs'
