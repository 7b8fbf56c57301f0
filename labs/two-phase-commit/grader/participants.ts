import type { Property } from 'seedbed/lab'
import { conversation, ever, fromNow, reaction, SETTLED } from '../../common/talk'
import { PATIENCE, SILENT, asks, decision, newId, prepare, voteOf } from './messages'

export const participants: Property[] = [
  {
    name: 'votes',
    points: 5,
    rule: 'A participant votes yes if it can carry out its part, and no otherwise. If it is asked again, it sends the same vote.',
    test: conversation(async (talk) => {
      const id = newId(talk)
      for (const time of ['', ' when it is asked again']) {
        if (!(await voteOf(talk, id, time))) talk.broken(`n1 can commit, and votes no${time}`, 'prepare')
        if (await voteOf(talk, `${id}-refused-by-n1`, time))
          talk.broken(`n1 cannot commit, and votes yes${time}`, 'prepare')
      }
    }),
  },
  {
    name: 'keeps its vote',
    points: 12,
    rule: 'A vote of yes is on the disk before it is sent. A restarted participant still has to wait for the decision, and asks for it.',
    test: conversation(async (talk) => {
      const id = newId(talk)
      const refused = `${id}-refused-by-n1`
      await voteOf(talk, refused)
      await talk.crashDuring(() => voteOf(talk, id))
      if (await voteOf(talk, refused))
        talk.broken(`n1 votes no on ${refused}, restarts, and votes yes`, 'prepare')
      if (!ever(talk).has({ type: 'vote', id, yes: true })) return
      if (!(await asks(talk, id)))
        talk.broken(`n1 votes yes on ${id}, restarts, and does not ask n2 for the decision`, 'start')
      if (!(await voteOf(talk, id))) talk.broken(`n1 votes yes on ${id}, restarts, and votes no`, 'prepare')
    }),
  },
  {
    name: 'asks for a missing decision',
    points: 10,
    rule: 'A participant that has voted yes cannot decide alone. If it hears nothing, it asks the coordinator within 3 s, and again until it gets an answer.',
    test: conversation(async (talk) => {
      const id = newId(talk)
      await voteOf(talk, id)
      // A participant may double its pauses.
      for (const [i, time] of ['', ' a second time'].entries())
        if (!(await asks(talk, id, (i + 1) * PATIENCE)))
          talk.broken(
            `n1 votes yes on ${id}, hears nothing for ${((i + 1) * PATIENCE) / 1000} s, and does not ask n2${time}`,
            'prepare',
          )
    }),
  },
  {
    name: 'confirms a decision',
    points: 5,
    rule: 'A participant confirms each decision, also when it arrives again, because the first confirmation may be lost. It then stops asking for it, also if a copy of the prepare arrives late.',
    test: conversation(async (talk) => {
      const ids = [newId(talk), newId(talk)]
      for (const [i, id] of ids.entries()) {
        const commit = i === 0
        await voteOf(talk, id)
        for (const time of ['', ' when it arrives again'])
          if (!(await reaction(talk, 'n2', decision(id, commit), { type: 'done', to: 'n2', id })))
            talk.broken(`n1 does not confirm a decision to ${commit ? 'commit' : 'abort'}${time}`, 'decision')
      }
      await talk.sleep(SETTLED)
      const listener = fromNow(talk)
      await talk.sleep(PATIENCE)
      if (listener.has({ type: 'inquiry' }))
        talk.broken('n1 confirms a decision, and asks for it again', 'decision')
      for (const id of ids) await talk.send('n2', prepare(id))
      if (await listener.first({ type: 'inquiry' }, SILENT))
        talk.broken('n1 confirms a decision, gets the prepare again, and asks for the decision', 'prepare')
    }),
  },
  {
    name: 'remembers a decision',
    points: 5,
    rule: 'A decision, commit or abort, is on the disk before it is confirmed: afterwards, the coordinator may forget it.',
    test: [true, false].map((commit) => ({
      test: conversation(async (talk) => {
        const id = newId(talk)
        await voteOf(talk, id)
        await talk.crashDuring(() => reaction(talk, 'n2', decision(id, commit), { type: 'done' }))
        const isConfirmed = ever(talk).has({ type: 'done' })
        if (isConfirmed && (await asks(talk, id, SILENT)))
          talk.broken(
            `n1 confirms a decision to ${commit ? 'commit' : 'abort'}, restarts, and asks for it again`,
            'decision',
          )
        if (!isConfirmed) return
        const listener = fromNow(talk)
        await talk.send('n2', prepare(id))
        if (await listener.first({ type: 'inquiry', id }, SILENT))
          talk.broken(
            'n1 confirms a decision, restarts, gets the prepare again, and asks for the decision',
            'prepare',
          )
      }),
    })),
  },
]
