export { lessons } from './lessons.js'
