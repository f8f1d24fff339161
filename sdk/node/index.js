'use strict'
const { spawn } = require('node:child_process')
const { once } = require('node:events')
const http = require('node:http')
const { createInterface } = require('node:readline')
const { json } = require('node:stream/consumers')
const { version } = require('./package.json')
const { findProgram } = require('./program')

/** @typedef {import('./types').Cluster} Cluster */
/** @typedef {{ cluster: string, bootstrap_servers: string, schema_registry_url?: string, api: string, console_command?: string }} Ready */
/** @typedef {{ error?: string, text: string, nodes: string[], hits: number[], warnings: string[] }} Answer */

/**
 * Runs "kdrill serve" until it is ready.
 * @param {string[]} flags
 */
async function serve(flags) {
  const program = findProgram()
  const child = spawn(program, ['serve', `--package-version=${version}`, ...flags])
  try {
    await once(child, 'spawn')
  } catch (cause) {
    const message = /** @type {NodeJS.ErrnoException} */ (cause).code === 'EACCES'
      ? `${program} may not run, as in a folder that is mounted with noexec: set KDRILL_PROGRAM to an executable copy in another folder`
      : `cannot run ${program}: set KDRILL_PROGRAM to the path of kdrill`
    throw new Error(message, { cause })
  }
  let stderr = ''
  child.stderr.setEncoding('utf8').on('data', (text) => { stderr += text })
  const ended = once(child, 'close')
  const handles = [child, .../** @type {import('node:net').Socket[]} */ (child.stdio.slice(0, 3))]
  const close = async () => {
    handles.forEach((handle) => handle.ref())
    child.stdin.destroy()
    return (await ended)[0] === 0
  }
  const [line] = await Promise.race([once(createInterface(child.stdout), 'line'), ended.then(() => [''])])
  if (!line.startsWith('{')) {
    await close()
    throw new Error(`${program} did not start a cluster: ${stderr.trim()}`)
  }
  handles.forEach((handle) => handle.unref()) // a cluster that is not closed must not keep the tests running
  return {
    ready: /** @type {Ready} */ (JSON.parse(line)),
    async close() {
      if (!(await close())) throw new Error(`kdrill serve failed: ${stderr.trim()}`)
    },
  }
}

/**
 * Fails a test whose faults have hit no request, because it proves nothing about them.
 * @param {string[]} faults
 */
function throwIfUntested(faults) {
  if (faults.length > 0) throw new Error(`kdrill: ${faults.join('\n')}`)
}

/** @type {typeof import('./types').start} */
async function start(...flags) {
  const { ready, close } = await serve(flags)
  /** @type {(method: string, path: string, body?: object) => Promise<Answer>} */
  const call = async (method, path, body) => {
    const request = http.request(ready.api + path, { method, agent: false, headers: { 'Content-Type': 'application/json' } })
    const [response] = await once(request.end(JSON.stringify(body)), 'response').catch((cause) => {
      throw new Error(`kdrill: cluster ${ready.cluster} has ended`, { cause })
    })
    const answer = /** @type {Answer} */ (await json(response))
    if (response.statusCode >= 400) throw new Error(`kdrill: ${answer.error}`)
    return answer
  }
  /** Returns the faults that have hit no request, each one once. */
  const takeUntested = async () => {
    // An error means that the cluster has ended, which the caller's next step reports.
    const answer = await call('POST', '/v1/warnings', {}).catch(() => undefined)
    return answer?.warnings ?? []
  }
  let unhealed = false
  let testBegan = 0
  /** @type {Cluster} */
  const kafka = {
    name: ready.cluster,
    bootstrapServers: ready.bootstrap_servers,
    schemaRegistryUrl: ready.schema_registry_url ?? '',
    api: ready.api,
    consoleCommand: ready.console_command ?? '',
    async createTopic(name, { partitions, replicationFactor, configs } = {}) {
      await call('POST', '/v1/topics', { name, partitions, replication_factor: replicationFactor, configs })
    },
    async deleteTopic(name) { await call('DELETE', `/v1/topics/${encodeURIComponent(name)}`) },
    fault: async (verb, ...args) => (await call('POST', `/v1/nodes/${encodeURIComponent(verb)}`, { args })).nodes,
    kill: (...nodes) => kafka.fault('kill', ...nodes),
    stop: (...nodes) => kafka.fault('stop', ...nodes),
    pause: (...nodes) => kafka.fault('pause', ...nodes),
    restart: (...nodes) => kafka.fault('restart', ...nodes),
    async fail(...args) { await call('POST', '/v1/faults', { args }) },
    hits: async () => (await call('GET', `/v1/hits?since_ms=${testBegan}`)).hits,
    async clean() { await call('POST', '/v1/clean', {}) },
    async heal(...args) { await call('POST', '/v1/heal', { args }) },
    async waitUntilHealthy(timeoutMs = 60_000) { await call('GET', `/v1/health?wait=${timeoutMs}ms`) },
    report: async (sinceMs = 0) => (await call('GET', `/v1/report?since_ms=${Math.floor(sinceMs)}`)).text,
    async test(body) {
      if (unhealed) { // the last test has timed out
        await takeUntested()
        await kafka.heal()
      }
      unhealed = true
      const began = Date.now()
      testBegan = began
      try {
        await body(kafka)
        throwIfUntested(await takeUntested())
      } catch (error) {
        console.error(`kdrill: faults and waits\n${await kafka.report(began).catch(String)}`)
        await takeUntested() // they must not fail the next test
        await kafka.heal().catch(console.error) // the error of the test is the important one
        throw error
      } finally {
        unhealed = false
      }
      await kafka.heal()
    },
    async close() {
      const untested = await takeUntested()
      await close()
      throwIfUntested(untested)
    },
  }
  return kafka
}

/** @type {Map<string, Promise<Cluster>>} */
const shared = new Map()

/** @type {typeof import('./types').withKafka} */
function withKafka(body, ...flags) {
  const key = JSON.stringify(flags)
  // Jest runs many files in one process, so the end of the process would come too late.
  const { afterAll } = /** @type {{ afterAll?: (hook: () => Promise<void>, timeoutMs: number) => void }} */ (globalThis)
  afterAll?.(async () => {
    const cluster = shared.get(key)
    shared.delete(key)
    await cluster?.then((kafka) => kafka.close(), () => {}) // the tests have reported a failed start
  }, 60_000)
  return async () => {
    const cluster = shared.get(key) ?? start(...flags)
    shared.set(key, cluster)
    await (await cluster).test(body)
  }
}

exports.start = start
exports.withKafka = withKafka
