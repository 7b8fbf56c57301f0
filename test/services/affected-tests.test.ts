import { expect, it } from 'vitest'
import { affectedTests, projectTexts } from '../../scripts/affected-tests.mjs'

it('a change to Redis affects its tests and those of init, but none of Kafka or Raft', () => {
  const files = affectedTests(['servers/redis/redis.ts'], projectTexts()).tests.map(({ file }) => file)
  expect(files).toContain('servers/redis/test/suite.test.ts')
  expect(files).toContain('test/services/init/servers.test.ts')
  expect(files.filter((file) => /^(servers\/kafka|protocols\/raft)\//.test(file))).toEqual([])
})
