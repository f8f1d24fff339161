const { expect, test } = require('@jest/globals')
const { withKafka } = require('kdrill')

test('Jest causes a fault', withKafka(async (kafka) => {
  expect(await kafka.pause('registry-1')).toEqual(['registry-1'])
}), 300_000)

test('the next test has the healed cluster', withKafka(async (kafka) => {
  expect(await kafka.report()).toContain('registry-1 serves again')
}), 300_000)
