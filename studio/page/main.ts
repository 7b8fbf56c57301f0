import { isLive } from './address.js'

addEventListener('hashchange', () => location.reload())
void (isLive() ? import('./live/app.js') : import('./explorer.js'))
