import { describe, expect, it } from 'vitest'
import { parseOpenMetrics } from 'seedbed/report'

const histogram = (...buckets: string[]): string =>
  ['# TYPE h histogram', ...buckets.map((bucket) => `h_bucket${bucket}`)].join('\n')

describe('parseOpenMetrics', () => {
  it.each([
    ['without # EOF', 'a 1', 'line 1: the text ends with "a 1", not with "# EOF"'],
    ['with content after # EOF', '# EOF\na 1', 'line 2: the text ends with "a 1"'],
    ['with an empty line', 'a 1\n\nb 2\n# EOF', 'line 2: it is empty'],
    ['with carriage returns', 'a 1\r\n# EOF', 'line 1: it ends with a carriage return'],
    ['with comments', '# a comment\n# EOF', 'line 1: "# a comment" is not "# TYPE", "# UNIT" or "# HELP"'],
    [
      'with an unknown type',
      '# TYPE a counte\n# EOF',
      'line 1: "counte" is not a type of metrics; did you mean "counter"?',
    ],
    [
      'with # TYPE after the samples',
      'a 1\n# TYPE a gauge\n# EOF',
      'line 2: "# TYPE a" comes after samples of a',
    ],
    ['with two types', '# TYPE a gauge\n# TYPE a gauge\n# EOF', 'line 2: "# TYPE a" is there twice'],
    [
      'with a unit that is not the suffix of the name',
      '# UNIT a seconds\n# EOF',
      'line 1: the name a does not end with its unit',
    ],
    [
      'with a metric in two places',
      'a{x="1"} 1\nb 1\na{x="2"} 1\n# EOF',
      'line 3: a belongs to the metric a, whose lines have ended',
    ],
    [
      'with a counter sample that lacks _total',
      '# TYPE a counter\na 1\n# EOF',
      'line 2: a is a counter; its samples are called a_total, a_created',
    ],
    [
      'with a counter below zero',
      '# TYPE a counter\na_total -1\n# EOF',
      'line 2: a_total counts, and cannot be -1',
    ],
    ['with an invalid metric name', '1a 1\n# EOF', 'line 1: "1a 1" does not begin with the name of a metric'],
    ['with a hyphen in a name', 'a-b 1\n# EOF', 'line 1: "-b 1" is not a space and a value'],
    ['with a label without quotes', 'a{x=1} 1\n# EOF', 'line 1: "x=1} 1" does not begin with a label'],
    ['with a label twice', 'a{x="1",x="2"} 1\n# EOF', 'line 1: the label "x" is there twice'],
    [
      'with an invalid value',
      'a undefined\n# EOF',
      'line 1: "undefined" is not a value (allowed: a number, +Inf, -Inf, NaN)',
    ],
    ['with Infinity', 'a Infinity\n# EOF', 'line 1: "Infinity" is not a value'],
    ['with two spaces', 'a  1\n# EOF', 'line 1: "  1" is not a space and a value'],
    [
      'with a series twice',
      'a{x="1"} 1\na{x="1"} 2\n# EOF',
      'line 2: a{x="1"} is there twice, first in line 1',
    ],
    [
      'with a series in two places',
      'a{x="1"} 1\na{x="2"} 1\na{x="1"} 1\n# EOF',
      'line 3: the series a{x="1"} was there before',
    ],
    [
      'with decreasing timestamps',
      'a 1 20\na 1 10\n# EOF',
      'line 2: the time of a{} is not after that of the sample before, in line 1',
    ],
    [
      'with a histogram that has no +Inf',
      `${histogram('{le="1.0"} 1')}\n# EOF`,
      'line 2: the histogram h_bucket has no bucket le="+Inf"',
    ],
    [
      'with buckets that are not cumulative',
      `${histogram('{le="1.0"} 2', '{le="+Inf"} 1')}\n# EOF`,
      'line 3: the bucket le="+Inf" holds 1, fewer than the 2',
    ],
    [
      'with buckets out of order',
      `${histogram('{le="2.0"} 1', '{le="1.0"} 1')}\n# EOF`,
      'line 3: the bucket le="1.0" comes after le="2"',
    ],
    [
      'with a histogram count that differs from the +Inf bucket',
      `${histogram('{le="+Inf"} 1')}\nh_count 2\nh_sum 1\n# EOF`,
      'line 3: h_count is 2, and the bucket le="+Inf" holds 1',
    ],
    [
      'with an info that is not 1',
      '# TYPE a info\na_info 2\n# EOF',
      'line 2: a_info is an info, whose value is 1, not 2',
    ],
  ])('reports the line number of the error in a text %s', (_what, text, message) => {
    expect(() => parseOpenMetrics(text)).toThrow(message)
  })
})

it('parseOpenMetrics parses gauges, histograms, state sets, summaries, counters and untyped metrics', () => {
  const text = `# TYPE up gauge
# HELP up Whether "it" is \\"up\\".
up{node="a\\"b\\\\c\\nd",x=""} 1 12.5
up{node="a\\"b\\\\c\\nd",x=""} 0 13
# TYPE wait_seconds histogram
# UNIT wait_seconds seconds
wait_seconds_bucket{le="0.01"} 0
wait_seconds_bucket{le="1e+06"} 8 # {trace_id="4bf9"} 0.054 1520879607.789
wait_seconds_bucket{le="+Inf"} 17 # {} 9.8
wait_seconds_count 17
wait_seconds_sum 324789.3
wait_seconds_created 1520430000.123
# TYPE state stateset
state{state="a"} 0
state{state="b"} 1
# TYPE rpc summary
rpc{quantile="0.95"} 123.7
rpc{quantile="0.99"} NaN
rpc_count 0
# TYPE orders counter
orders_total 1.89e-7
orders_created 1520430000.123
loose +Inf
# EOF
`
  const metrics = parseOpenMetrics(text)
  expect(metrics.map(({ name, type }) => `${name} ${type}`)).toEqual([
    'up gauge',
    'wait_seconds histogram',
    'state stateset',
    'rpc summary',
    'orders counter',
    'loose unknown',
  ])
  expect(metrics[0].samples[0]).toEqual({
    name: 'up',
    labels: { node: 'a"b\\c\nd', x: '' },
    value: 1,
    timestamp: 12.5,
    line: 3,
  })
})
