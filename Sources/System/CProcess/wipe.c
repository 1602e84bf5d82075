// BoringSSL decrypts a record in place and frees it as it is (ssl/ssl_buffer.cc), and SwiftNIO
// frees its buffers likewise. Neither has a hook there: the linker sends their calls here.

#include <malloc.h>
#include <stdbool.h>
#include <string.h>

#include "CProcess.h"

void __real_free(void *block);
void *__real_realloc(void *block, size_t size);

static _Thread_local bool wipes __attribute__((tls_model("initial-exec")));
static _Atomic bool wipes_buffers;

// The last reference to a connection may end on any thread. Its buffers hold a TLS record at the
// least, and what one turn reads at the most.
enum { BUFFER_SIZE_MIN = 16 << 10, BUFFER_SIZE_MAX = 1 << 20 };

void sunny_wipe_freed_memory(void) {
    wipes = true;
    wipes_buffers = true;
}

void __wrap_free(void *block) {
    if (wipes_buffers && block != NULL) {
        size_t size = malloc_usable_size(block);
        bool is_buffer = size >= BUFFER_SIZE_MIN && size <= BUFFER_SIZE_MAX;
        if (wipes || is_buffer) explicit_bzero(block, size);
    }
    __real_free(block);
}

void *__wrap_realloc(void *block, size_t size) {
    if (!wipes || block == NULL) return __real_realloc(block, size);
    size_t held = malloc_usable_size(block);
    if (size <= held) return block;
    void *moved = malloc(size);
    if (moved == NULL) return NULL;
    memcpy(moved, block, held);
    __wrap_free(block);
    return moved;
}
