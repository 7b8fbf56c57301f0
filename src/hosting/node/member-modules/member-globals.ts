import type { Gap } from '../../../engine/input/gap.js'
import type { HostEnv } from '../../../engine/kernel/index.js'
import { findGlobalsUse, type GlobalsIsolationState } from '../../../engine/kernel/member-state.js'
import { requiredNames } from '../global-names.js'
import { findSharedChange, OwnBuiltIns, restoreAfterRun } from '../own-built-ins.js'
import { OwnGlobals } from '../own-globals.js'
import { OwnSettings, SETTINGS_OF_TEST } from '../own-settings.js'
import { chargePackages } from './load-times.js'

/** Reports at the end of a run a change that came too late to be isolated. */
const SHARED_BUILT_INS = {
  get gaps(): Gap[] {
    const key = findSharedChange()
    const message = `a member has changed the property "${key}" of a built-in object after its modules had loaded, so all members share it. Change it while a module loads`
    return key ? [{ code: 'shared-built-in', subject: key, message }] : []
  },
  release(): void {},
}

/** The changes that the modules of one member have made to globals and built-in objects. They are in place only while its code runs. */
export class MemberGlobals {
  private readonly use: GlobalsIsolationState
  private readonly settings: OwnSettings
  private readonly builtIns: OwnBuiltIns | undefined
  /** The packages that have added a global. They cause the isolation, which slows each event. */
  private readonly writers: string[] = []

  constructor(env: HostEnv) {
    this.use = findGlobalsUse(env.belongingsOf(env.id))?.modules ?? { skipsIsolation: false }
    this.use.hasChanges ??= false
    this.settings = this.isIsolated ? new OwnGlobals(env, true) : new OwnSettings(env, SETTINGS_OF_TEST)
    if (this.isIsolated) {
      this.builtIns = new OwnBuiltIns(env)
      env.belongingsOf(env.nodes('server')[0]).set('shared built-ins', SHARED_BUILT_INS)
    } else compareAfterRun(env, this.use)
  }

  get isIsolated(): boolean {
    return !this.use.skipsIsolation
  }

  /** Call it before a module runs, because polyfills change built-in objects then. */
  watchBuiltIns(): void {
    this.builtIns?.watch()
  }

  watchPackage(specifier: string, load: () => void): void {
    const count = Reflect.ownKeys(globalThis).length
    load()
    if (this.isIsolated && Reflect.ownKeys(globalThis).length > count) this.writers.push(specifier)
  }

  install(): void {
    chargePackages(this.writers, this.installNow)
  }

  uninstall(): void {
    chargePackages(this.writers, this.uninstallNow)
  }

  private readonly installNow = (): void => {
    this.settings.install()
    this.builtIns?.install()
  }

  private readonly uninstallNow = (): void => {
    const { settings, builtIns } = this
    builtIns?.uninstall()
    settings.uninstall()
    if (builtIns?.hasChanges || (settings instanceof OwnGlobals && settings.hasVariables))
      this.use.hasChanges = true
  }
}

/** Reports and undoes the changes of a run without isolation, at its end. */
function compareAfterRun(env: HostEnv, use: GlobalsIsolationState): void {
  const belongings = env.belongingsOf(env.nodes('server')[0])
  if (belongings.has('globals')) return
  const known = new Set(Reflect.ownKeys(globalThis))
  restoreAfterRun(env, undefined, () => (use.hasChanges = true))
  belongings.set('globals', {
    release() {
      for (const key of Reflect.ownKeys(globalThis)) {
        if (known.has(key) || requiredNames.has(key)) continue
        use.hasChanges = true
        Reflect.deleteProperty(globalThis, key)
      }
    },
  })
}
