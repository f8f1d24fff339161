#!/usr/bin/env node
// The command kdrill of this package. It runs the program, and passes on its signals and its exit status.
'use strict'
const { spawn } = require('node:child_process')
const { constants } = require('node:os')
const { isatty } = require('node:tty')
const { findProgram } = require('./program')

/** @param {unknown} error */
function fail(error) {
  console.error(`kdrill: ${error instanceof Error ? error.message : error}`)
  process.exit(1)
}

try {
  const child = spawn(findProgram(), process.argv.slice(2), { stdio: 'inherit' })
  process.on('SIGTERM', () => child.kill('SIGTERM'))
  process.on('SIGHUP', () => child.kill('SIGHUP'))
  process.on('SIGINT', () => {
    // A terminal sends ctrl+c to both processes, and a second one would make kdrill skip its cleanup.
    if (![0, 1, 2].some(isatty)) child.kill('SIGINT')
  })
  child.on('error', fail)
  child.on('exit', (status, signal) => {
    if (signal === 'SIGINT') {
      // bash stops a script after ctrl+c only if the command has ended by that signal.
      process.removeAllListeners(signal)
      process.kill(process.pid, signal)
    }
    process.exit(signal ? 128 + constants.signals[signal] : status)
  })
} catch (error) {
  fail(error)
}
