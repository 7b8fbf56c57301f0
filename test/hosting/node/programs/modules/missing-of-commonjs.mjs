import { missing } from './c.cjs'
console.log('never reached', missing)
