#include <malloc.h>
#include <sqlite3.h>

#include "CProcess.h"

void sunny_tune_allocation(void) {
    // SQLite would count every allocation under one lock for all threads.
    sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
    // The heap would grow and shrink by a system call for every few payments.
    mallopt(M_TOP_PAD, 1 << 20);
    mallopt(M_TRIM_THRESHOLD, 4 << 20);
    mallopt(M_MMAP_THRESHOLD, 1 << 20);
}
