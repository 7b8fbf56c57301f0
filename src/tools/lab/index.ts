export { conversation, type ConversationOptions, type Line, type Talk } from './conversation.js'
export { judge, type JudgeOptions, type Judgement, type SeedOf } from './judge.js'
export {
  lab,
  propertiesOf,
  type Lab,
  type Mistake,
  type Part,
  type Property,
  type Staff,
  type Stage,
} from './lab.js'
export type { Said } from './puppet.js'
export { lesson, type Lesson } from './lesson.js'
