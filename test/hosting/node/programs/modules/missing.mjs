import { missing } from './for-require.mjs'
console.log('never reached', missing)
