#pragma once

/// Keeps the process's memory out of core dumps and away from debuggers of the same user: no core
/// file of any size, and `PR_SET_DUMPABLE` off, which also covers core dumps that go to a program
/// (`core(5)`), where the size limit is not looked at. `prctl` takes variable arguments, which
/// Swift cannot call.
///
/// Returns 0, or the `errno` value of what was refused.
int sunny_forbid_memory_dumps(void);

/// Raises how many files the process may have open to `wanted`, or as near to it as the hard limit
/// lets. Returns how many it may have now, and in `before` how many it could have; 0 when the system
/// does not say.
unsigned long sunny_raise_file_limit(unsigned long wanted, unsigned long *before);

/// Takes an exclusive (1) or shared (0) advisory lock on an open file, waiting for it when `waits`
/// is 1. In Swift the name `flock` is the structure's.
///
/// Returns 0, or the `errno` value: `EWOULDBLOCK` when another process holds it.
int sunny_lock_file(int descriptor, int exclusive, int waits);

/// Opens a pipe whose ends the children of other threads do not inherit. Returns 0, or the `errno`
/// value.
int sunny_open_pipe(int *ends);

/// Starts a program with three descriptors as its standard streams, and at most `byte_count` of
/// writable memory. It can open no socket, change no file and start no process, and is killed when
/// the calling thread ends. Returns its id, or the negated `errno` value.
int sunny_start_confined(char *const *arguments, const int *streams, unsigned long byte_count);

/// Has a trap or a fault of memory write a report to `path`: `head`, the signal and a backtrace.
/// It then calls `handler` on the same thread with the report's descriptor, or -1, and with 1 if a
/// check of the program's own has failed. The process ends by the signal. A signal that another
/// process has sent leaves no report.
void sunny_report_traps(const char *path, const char *head, void (*handler)(int, int));

/// Lets the calling thread report the overflow of its stack too.
void sunny_add_signal_stack(void);

/// The descriptor of a new file in memory, or -1.
int sunny_open_memory_file(void);

/// This program's release, its commit with the date, and the compiler's version; `unknown`
/// where the build did not say so. Functions, so that a new commit compiles only one file anew.
const char *sunny_build_release(void);
const char *sunny_build_commit(void);
const char *sunny_build_date(void);
const char *sunny_build_swift(void);

/// From now on, every block that the program frees is wiped. Shared libraries free as before.
void sunny_wipe_freed_memory(void);

// Lets threads spread SQLite's writes evenly over time. Before any database is opened.
void sunny_allow_paced_writes(void);
void sunny_pace_writes_of_this_thread(void);

/// Sets how SQLite allocates. Before any database is opened.
void sunny_tune_allocation(void);
