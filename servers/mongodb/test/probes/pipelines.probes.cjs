const { Decimal128 } = require('mongodb')
const { EXACT, exact, mongoProbes, n, shared, table } = require('./driver.cjs')

const m = (text) => Decimal128.fromString(text)
const users = [
  { _id: 1, name: 'Ann', boss: null },
  { _id: 2, name: 'Bob', boss: 1 },
  { _id: 3, name: 'Cy', boss: 2 },
]
const orders = [
  { _id: 1, user: 2, sum: m('10.50'), x: 0.1, tags: ['a', 'b'], seen: [3, 1] },
  { _id: 2, user: 1, sum: m('0.25'), x: 0.2, tags: [] },
  { _id: 3, user: 2, sum: 4, x: 0.3, tags: 'a' },
  { _id: 4, sum: null, tags: null },
]
const byId = { $sort: { _id: 1 } }
const only = (...names) => ({ $project: Object.fromEntries(names.map((name) => [name, 1])) })
const join = (localField, foreignField, more) => ({
  $lookup: { from: 'users', localField, foreignField, as: 'u', ...more },
})

const pipelines = [
  [
    {
      $group: {
        _id: '$user',
        sum: { $sum: '$sum' },
        avg: { $avg: '$sum' },
        min: { $min: '$sum' },
        n: { $count: {} },
      },
    },
    byId,
  ],
  [
    {
      $group: {
        _id: null,
        x: { $sum: '$x' },
        tags: { $sum: '$seen' },
        all: { $push: '$x' },
        last: { $last: '$x' },
      },
    },
  ],
  [{ $group: { _id: { u: '$user', z: '$nothing' } } }, byId],
  [{ $group: { _id: { u: '$user' } } }, byId],
  [{ $sort: { x: -1 } }, { $group: { _id: '$user', newest: { $first: '$$ROOT._id' } } }, byId],
  [
    {
      $group: {
        _id: 0,
        top: { $topN: { n: 2, sortBy: { x: -1 }, output: '$_id' } },
        low: { $bottom: { sortBy: { x: -1 }, output: '$_id' } },
      },
    },
  ],
  [{ $match: { user: 9 } }, { $group: { _id: null, n: { $sum: 1 } } }],
  [{ $group: { n: { $sum: 1 } } }],
  [{ $group: { _id: 1, n: '$x' } }],
  [{ $group: { _id: 1, n: { $concat: '$x' } } }],
  [{ $unwind: '$tags' }, only('tags')],
  [
    { $unwind: { path: '$tags', preserveNullAndEmptyArrays: true, includeArrayIndex: 'i' } },
    only('tags', 'i'),
  ],
  [{ $unwind: 'tags' }],
  [join('user', '_id'), only('u.name')],
  [join('seen', '_id'), { $project: { u: { $setUnion: '$u._id' } } }],
  [join('nothing', 'boss'), { $limit: 1 }, only('u._id')],
  [join('tags', 'boss'), only('u._id')],
  [join('user', '_id', { pipeline: [only('name')] }), { $unwind: '$u' }, only('u')],
  [
    {
      $lookup: {
        from: 'users',
        let: { id: '$user' },
        pipeline: [{ $match: { $expr: { $eq: ['$_id', '$$id'] } } }, only('name')],
        as: 'a.u',
      },
    },
    only('a'),
  ],
  [join('user', '_id', { from: 'absent' }), only('u')],
  [{ $lookup: { from: 'users', localField: 'user', as: 'u' } }],
  [
    {
      $graphLookup: {
        from: 'users',
        startWith: '$user',
        connectFromField: 'boss',
        connectToField: '_id',
        as: 'u',
        depthField: 'd',
      },
    },
    { $project: { u: { $sortArray: { input: '$u.d', sortBy: 1 } } } },
  ],
  [
    {
      $facet: {
        rows: [byId, { $skip: 1 }, { $limit: 2 }, only('x')],
        total: [{ $count: 'n' }],
        none: [{ $match: { x: 9 } }, { $count: 'n' }],
      },
    },
  ],
  [{ $project: { z: '$x', user: 1, _id: 0, k: { $literal: 1 } } }],
  [{ $project: { x: 0, z: '$x' } }],
  [{ $project: {} }],
  [{ $limit: 1 }, { $addFields: { x: '$$REMOVE', 'seen.a': 1, user: { id: '$user' }, e: {} } }],
  [{ $limit: 1 }, { $unset: ['sum', 'tags.a', '_id'] }],
  [{ $limit: 1 }, { $project: { x: 1, _id: '$user' } }],
  [{ $replaceRoot: { newRoot: '$nothing' } }],
  [{ $sort: {} }],
  [{ $sort: { x: 'desc' } }],
  [{ $limit: '2' }],
  [{ $limit: NaN }],
  [{ $skip: 1.5 }],
  [{ $match: {}, $limit: 1 }],
  [{}],
  [{ $count: '' }],
  [{ $sort: { x: -1 } }, { $match: { user: 2 } }, only('x')],
  [{ $bucket: { groupBy: '$x', boundaries: [0, 0.2, 1], default: 'none' } }],
  [{ $match: { x: { $gt: 0 } } }, only('x'), { $bucketAuto: { groupBy: '$x', buckets: 2 } }],
  [only('user'), { $unionWith: { coll: 'users', pipeline: [only('name'), { $limit: 1 }] } }],
  [{ $redact: { $cond: [{ $eq: ['$user', 2] }, '$$KEEP', '$$PRUNE'] } }, only('user')],
  [
    only('user', 'x'),
    {
      $setWindowFields: {
        partitionBy: '$user',
        sortBy: { _id: 1 },
        output: {
          run: { $sum: '$_id', window: { documents: ['unbounded', 'current'] } },
          rank: { $rank: {} },
        },
      },
    },
    byId,
  ],
  [only('user'), { $setWindowFields: { output: { total: { $count: {} } } } }, byId],
  [only('x'), { $fill: { output: { x: { value: 0 } } } }],
  [{ $out: 'copy' }],
  [only('x'), { $fill: { sortBy: { _id: 1 }, output: { x: { method: 'locf' } } } }],
  [only('user'), { $match: { user: 2 } }, { $densify: { field: '_id', range: { step: 1, bounds: [0, 5] } } }],
  [
    { $project: { day: { $toDate: { $multiply: [{ $toLong: '$_id' }, 172800000] } } } },
    { $densify: { field: 'day', range: { step: 1, unit: 'day', bounds: 'full' } } },
  ],
  [
    {
      $group: {
        _id: 0,
        median: { $median: { input: '$_id', method: 'approximate' } },
        p: { $percentile: { input: '$x', p: [0.1, 0.9], method: 'approximate' } },
      },
    },
  ],
  [
    only('user'),
    {
      $setWindowFields: {
        sortBy: { _id: -1 },
        output: {
          next: { $shift: { output: '$user', by: 1, default: 0 } },
          mean: { $avg: '$user', window: { documents: [-1, 0] } },
        },
      },
    },
    byId,
  ],
]

const scores = () =>
  shared(
    'scores',
    n(100, (_id) => ({ _id, t: _id % 3 })),
  )
const sortedAndStable = (all) => [
  all.every((one, at) => at === 0 || all[at - 1].t <= one.t),
  all.every((one, at) => one.t !== all[at - 1]?.t || one._id > all[at - 1]._id),
]
const idsOf = async (cursor) => (await cursor.toArray()).map(({ _id }) => _id)

mongoProbes({
  ...table('pipeline', pipelines, async (pipeline) => {
    await shared('users', users)
    return exact(await (await shared('orders', orders)).aggregate(pipeline, EXACT).toArray())
  }),
  ...Object.fromEntries(
    Object.entries({
      'ties of a sort without a limit': (c) => c.find().sort({ t: 1 }).toArray(),
      'ties of a sort with a limit above the count': (c) => c.find().sort({ t: 1 }).limit(500).toArray(),
      'ties of a sort before $facet': async (c) =>
        (await c.aggregate([{ $sort: { t: 1 } }, { $facet: { all: [{ $skip: 0 }] } }]).next()).all,
    }).map(([name, read]) => [
      name,
      {
        sometimes: true,
        allowed: [
          [true, true],
          [true, false],
        ],
        run: async () => sortedAndStable(await read(await scores())),
      },
    ]),
  ),
  'ties of a sort of 16 documents': async () =>
    idsOf((await scores()).find({ _id: { $lt: 16 } }).sort({ t: 1 })),
  'the order of a $lookup of several values': {
    sometimes: true,
    allowed: [
      [1, 3],
      [3, 1],
    ],
    async run() {
      await shared('users', users)
      return (await (await shared('orders', orders)).aggregate([join('seen', '_id')]).next()).u.map(
        ({ _id }) => _id,
      )
    },
  },
  'ties of a page': {
    sometimes: true,
    run: async () => idsOf((await scores()).find().sort({ t: 1 }).skip(10).limit(10)),
  },
  'ties of a page of a pipeline': {
    sometimes: true,
    run: async () => idsOf((await scores()).aggregate([{ $sort: { t: 1 } }, { $skip: 10 }, { $limit: 10 }])),
  },
  'the same page twice': async () => {
    const page = async () => String(await idsOf((await scores()).find().sort({ t: 1 }).limit(10)))
    return (await page()) === (await page())
  },
  '$addToSet keeps the order of insertion': {
    sometimes: true,
    run: async () =>
      (
        await (await scores()).aggregate([{ $group: { _id: 0, all: { $addToSet: '$_id' } } }]).next()
      ).all.every((id, index) => id === index),
  },
})
