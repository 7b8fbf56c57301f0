export { agreeOnMembers } from './agree-on-members.js'
export { oneLeader } from './one-leader.js'
export { reachesAll } from './reaches-all.js'
export { sameState } from './same-state.js'
