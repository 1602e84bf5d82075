#include <sqlite3.h>
#include <stddef.h>

#include "CProcess.h"

void sunny_tune_allocation(void) {
    // SQLite would count every allocation under one lock for all threads.
    sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
}

void *__real_malloc(size_t size);

// The linker sends the program's calls here. tcmalloc reads the link of its free list from each
// block that it hands out, and waits for memory where the block has left the processor's cache.
// The block still begins with that link, so the next one of its size is fetched meanwhile. With
// another allocator the word is anything, and a prefetch of any address is harmless.
void *__wrap_malloc(size_t size) {
    void *block = __real_malloc(size);
    if (block != NULL && size >= sizeof(void *) && size <= 4096) {
        __builtin_prefetch(*(void *volatile *)block, 1);
    }
    return block;
}
