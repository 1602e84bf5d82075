#include <sqlite3.h>

#include "CProcess.h"

void sunny_tune_allocation(void) {
    // SQLite would count every allocation under one lock for all threads.
    sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
}
