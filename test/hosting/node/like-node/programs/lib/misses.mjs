import { none } from './values.mjs'
