# The benchmarks. Each script begins with its method, and docs/internals/benchmarks.md has the
# results of `release`. `make NAME` here is the same as `make bench-NAME` in the repository's root,
# whose Makefile explains the variables. Relative paths begin at that root.

SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
# Two builds, or two measurements, would disturb each other.
.NOTPARALLEL:

SUNNY_SCRATCH ?= .build
SUNNY_VENV ?= .venv
ARGS ?=

from_root = $(abspath $(if $(filter /%,$(1)),,../)$(1))
BINARY := $(call from_root,$(SUNNY_SCRATCH))/release/sunny
SUNNY = cd .. && "$(BINARY)"
# The scripts start their clusters with the helpers of the client tests.
script = cd .. && SUNNY_BIN="$(BINARY)" PYTHONPATH="$$PWD/Tests/Clients" \
  "$(call from_root,$(SUNNY_VENV))/bin/python" Benchmarks/bench_$(subst -,_,$(1)).py

# Each of these only runs the script of its name.
SCRIPTS := allocations bandwidth books builds card-ranges cards console due edge exposure \
  filings move neighbours operations \
  operator-console restore routes search settlement snapshot statements till waiting
.PHONY: help build setup browser rivals machine release payments firewall lake $(SCRIPTS)

help:
	@awk -F ':.* ## ' '/^[a-z-]+:.* ## / { printf "%-17s %s\n", $$1, $$2 }' Makefile

build setup browser rivals:
	@$(MAKE) -s -C .. $@

# The script encodes and decodes the program's messages with pyiso8583.
machine: build setup ## Measure this machine.
	@$(SUNNY) bench $(ARGS)
	@$(call script,iso8583)

release: build setup rivals ## Measure the figures of the benchmarks page, and write its tables.
	@$(call script,$@) $(ARGS)

payments: build rivals ## Measure clusters beside etcd, PostgreSQL and a bare echo.
	@$(SUNNY) bench payments $(ARGS)

firewall: build setup ## Measure the firewall's cost, its errors, and payments beside floods.
	@$(call script,$@) $(ARGS)
	@$(if $(ARGS),,$(SUNNY) simulate reputation)

lake: build setup ## Measure the export's cost, and charts over ten million payments.
	@$(call script,lake-charts)
	@$(call script,lake-export)

$(SCRIPTS): build setup
	@$(call script,$@) $(ARGS)

allocations: ## Count the allocations of a payment, and name their sources.
bandwidth: browser ## Measure a list's sizes, and payments at 50 kbit/s with loss.
books: ## Measure the time and memory of a trial balance and a journal.
builds: ## Measure the waits of users beside those of a program that is optimized more.
card-ranges: ## Measure a pack of three million card ranges.
cards: ## Measure the import, export and re-encryption of a million cards, beside payments.
console: browser ## Measure the first view and a live view of a merchant.
due: ## Measure 100,000 records that are due at one moment, beside payments.
edge: browser ## Measure a first payment from 150 ms away, with and without an edge.
exposure: ## Measure the ranking of 10,000 merchants by exposure.
filings: ## Measure the time and memory of a CESOP report.
move: ## Measure the copy of 100,000 customers from the simulated Stripe.
neighbours: ## Measure renewals beside another merchant's test clocks and webhooks.
operations: ## Measure the cost of telemetry and backups, and a restore.
operator-console: browser ## Measure the cost of a live view of the cluster.
restore: ## Measure a restore of a million payments, up to the first new one.
routes: ## Measure the outage after the links' owner loses its route.
search: ## Measure lists and searches of a million payments.
settlement: ## Measure a settlement file of a million lines, and reconcile.
snapshot: ## Measure a snapshot of 17 GiB under payments, with an interruption.
statements: ## Measure how a bank's statement of 500,000 entries is read.
till: ## Measure full queues of offline payments, in a till and in the gateway.
waiting: ## Measure a node while a million payments wait for their payers.
