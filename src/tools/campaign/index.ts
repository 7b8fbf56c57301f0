export type { Reason } from '../../runs/search/verdict.js'
export { type CampaignFinding, judgeCampaign, type JudgedCampaign } from './judge-campaign.js'
export type { JudgeOptions } from './declared-options.js'
export { plantMistakes } from './plant/plant-mistakes.js'
