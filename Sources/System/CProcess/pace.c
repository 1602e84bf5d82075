// A checkpoint of SQLite writes thousands of scattered pages and syncs them at once, and a sync of
// the journal waits behind them all. Here they go to the disk in slices, as they are written.
#define _GNU_SOURCE
#include "CProcess.h"

#include <errno.h>
#include <fcntl.h>
#include <sqlite3.h>
#include <unistd.h>

// About a millisecond of a disk.
#define SLICE_BYTE_COUNT (256 << 10)

static _Thread_local int is_paced;
static _Thread_local size_t unflushed_count;

static ssize_t paced_write(int descriptor, const void *bytes, size_t count, off64_t offset) {
    if (is_paced && (unflushed_count += count) > SLICE_BYTE_COUNT) {
        unflushed_count = count;
        int result = sync_file_range(descriptor, 0, 0,
                                     SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE);
        // An error is reported once: the next sync would not repeat it.
        if (result != 0 && (errno == EIO || errno == ENOSPC)) return -1;
    }
    return pwrite64(descriptor, bytes, count, offset);
}

void sunny_allow_paced_writes(void) {
    sqlite3_vfs *system = sqlite3_vfs_find("unix");
    if (system) system->xSetSystemCall(system, "pwrite64", (sqlite3_syscall_ptr)paced_write);
}

void sunny_pace_writes_of_this_thread(void) { is_paced = 1; }
