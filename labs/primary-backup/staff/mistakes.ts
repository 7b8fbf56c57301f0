import type { Mistake, Staff } from 'seedbed/lab'
import type { Message, Request } from '../store'
import { Store } from './store'

type MessageOf<T> = Extract<Message, { type: T }>

class AnswersAlone extends Store {
  override serve(request: Request) {
    void super.serve(request)
    return this.leads ? { result: this.execute(request) } : { notPrimary: true }
  }
}

class ReadsAlone extends Store {
  override serve(request: Request) {
    return this.leads && request.f === 'get' ? { result: this.execute(request) } : super.serve(request)
  }
}

class BelievesOldViews extends Store {
  override onView(message: MessageOf<'view'>) {
    this.view.number = 0
    super.onView(message)
  }
}

class SendsOnce extends Store {
  override timeout() {}
}

class RepeatsRequests extends Store {
  override execute(request: Request) {
    this.results.clear()
    return super.execute(request)
  }
}

class ForgetsResults extends Store {
  override data() {
    return { ...super.data(), results: [] }
  }
}

class ConfirmsWithoutWork extends Store {
  override onForward({ view, request }: MessageOf<'forward'>, from: string) {
    this.env.send(from, { type: this.isCurrent(view) ? 'confirmed' : 'refused', view, id: request.id })
  }
}

class ObeysOldPrimaries extends Store {
  override isCurrent() {
    return !this.leads
  }
}

class IgnoresRefusals extends Store {
  override onRefused({ view, id }: MessageOf<'refused'>) {
    this.onConfirmed({ type: 'confirmed', view, id })
  }
}

class TakesEachCopy extends Store {
  override onCopy(message: MessageOf<'copy'>, from: string) {
    if (!this.leads) this.isCopied = false
    super.onCopy(message, from)
  }
}

/** Random faults show most mistakes with some seeds. */
const mistake = (server: typeof Store, ...loses: string[]): Mistake => ({
  server,
  loses,
  mayLose: loses.includes('clients see one store') ? [] : ['clients see one store'],
})

const staff: Staff = {
  solution: Store,
  mistakes: {
    'answers before the backup': mistake(
      AnswersAlone,
      'answers after the backup',
      'asks the backup for reads, too',
    ),
    'reads without the backup': mistake(ReadsAlone, 'asks the backup for reads, too'),
    'believes old views': mistake(BelievesOldViews, 'only the primary answers', 'ignores a late copy'),
    'sends once': mistake(SendsOnce, 'sends requests again'),
    'carries out repeated requests': mistake(
      RepeatsRequests,
      'answers after the backup',
      'carries out a repeated request once',
      'takes over',
      'clients see one store',
    ),
    'copies no results': mistake(ForgetsResults, 'takes over'),
    'takes each copy': mistake(TakesEachCopy, 'ignores a late copy'),
    'confirms without carrying out': mistake(
      ConfirmsWithoutWork,
      'takes over',
      'ignores a late copy',
      'clients see one store',
    ),
    'obeys an old primary': mistake(ObeysOldPrimaries, 'refuses an old primary'),
    'takes a refusal for a confirmation': mistake(IgnoresRefusals, 'asks the backup for reads, too'),
  },
}

export default staff
