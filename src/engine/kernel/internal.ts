/** The parts of this module that other bundles of the package use. Users cannot import them. */
export { LARGEST_MESSAGE, decodeSnapshot, encodeSnapshot, encodedSize, fitsIn } from './encoding.js'
export { queued } from './env.js'
export { hashString, mix } from './hash.js'
export { refusalIn, rejectionOf } from './refusal.js'
export { toMillis } from './time.js'
