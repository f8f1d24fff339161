// Tests of the package itself, and of the schema registry with the client of KafkaJS.
import assert from 'node:assert'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { SchemaRegistry, SchemaType } from '@kafkajs/confluent-schema-registry'
import { start, withKafka } from 'kdrill'

test('a failure shows its faults and is healed', async (t) => {
  const printed = t.mock.method(console, 'error', () => {})
  const kafka = await start()
  await assert.rejects(kafka.test(async () => {
    await kafka.kill('broker-2')
    throw new Error('the order was lost')
  }), /the order was lost/)
  assert.match(printed.mock.calls[0].arguments[0], /kdrill kill broker-2: broker-2 killed/)
  await kafka.waitUntilHealthy(120_000)
  await kafka.createTopic('a', { partitions: 2, replicationFactor: 1, configs: { 'cleanup.policy': 'compact' } })
  await kafka.deleteTopic('a')
  await assert.rejects(kafka.kill('broker-9'), /has no node "broker-9"/)
  await kafka.close()
  await assert.rejects(kafka.heal(), /has ended/)
})

test('a fault without a hit fails its test, or else the close', async (t) => {
  t.mock.method(console, 'error', () => {})
  const kafka = await start('--brokers=1')
  await assert.rejects(kafka.test(async () => {
    await kafka.fail('end-txn', '--silent')
    assert.deepEqual(await kafka.hits(), [0])
  }), /kdrill fail end-txn --silent: hit no request/)
  await kafka.test(async () => {
    assert.deepEqual(await kafka.hits(), [])
    await kafka.createTopic('orders', { partitions: 1 })
    await kafka.clean()
    await kafka.createTopic('orders', { partitions: 2 })
  })
  await kafka.fail('fetch', '--silent')
  await assert.rejects(kafka.close(), /kdrill fail fetch --silent: hit no request/)
})

test('errors have the reason', async (t) => {
  t.after(() => { delete process.env.KDRILL_PROGRAM })
  await assert.rejects(start('--brokers=0'), /did not start a cluster: kdrill: 0 brokers/)
  process.env.KDRILL_PROGRAM = fileURLToPath(import.meta.url)
  await assert.rejects(start(), /noexec/)
  process.env.KDRILL_PROGRAM += '.missing'
  await assert.rejects(start(), /cannot run/)
})

test('the registry serves each type of schema', withKafka(async (kafka) => {
  const client = () => new SchemaRegistry({ host: kafka.schemaRegistryUrl })
  /** @type {[SchemaType.AVRO | SchemaType.JSON | SchemaType.PROTOBUF, string, string][]} */
  const types = [
    [SchemaType.AVRO, '{"type":"record","namespace":"shop","name":"Order","fields":[{"name":"id","type":"string"}]}', 'int'],
    [SchemaType.JSON, '{"type":"object","properties":{"id":{"type":"string"}}}', 'integer'],
    [SchemaType.PROTOBUF, 'syntax = "proto3"; package shop; message Order { string id = 1; }', 'int32'],
  ]
  for (const [type, schema, number] of types) {
    const { id } = await client().register({ type, schema }, { subject: type })
    const order = await client().decode(await client().encode(id, { id: 'o-1' }))
    assert.equal(order.id, 'o-1')
    assert.equal(await client().getLatestSchemaId(type), id)
    await assert.rejects(client().register({ type, schema: schema.replace('string', number) }, { subject: type }), /incompatible/)
  }
}))
