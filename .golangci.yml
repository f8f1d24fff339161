# The linters read only lines that are new or changed since the commit below, so that older files need no pass of their own.
version: "2"

issues:
  new-from-rev: b8a91b29
  max-issues-per-linter: 0
  max-same-issues: 0
  uniq-by-line: false

linters:
  default: standard
  enable:
    - depguard
    - gocognit
    - lll
  disable: # the step vet of .ci/run has these checks, for all lines
    - govet
    - unused
  settings:
    depguard:
      rules:
        bubbles:
          deny:
            - pkg: testing/synctest
              desc: it crashes the race detector; use kdrill/internal/testkit/synctest
    staticcheck:
      checks: ["QF*"] # the step vet has all others
    gocognit:
      min-complexity: 20
    lll:
      line-length: 140
      tab-width: 4
  exclusions:
    presets:
      - std-error-handling # the results of Close and of printing
