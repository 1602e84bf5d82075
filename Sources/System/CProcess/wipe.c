// BoringSSL decrypts a record in place and frees it as it is (ssl/ssl_buffer.cc), and SwiftNIO
// frees its buffers likewise. Neither has a hook there: the linker sends their calls here.

#include <malloc.h>
#include <stdbool.h>
#include <string.h>

#include "CProcess.h"

void __real_free(void *block);
void *__real_realloc(void *block, size_t size);

static _Thread_local bool wipes __attribute__((tls_model("initial-exec")));

void sunny_wipe_freed_memory(void) { wipes = true; }

void __wrap_free(void *block) {
    if (wipes && block != NULL) explicit_bzero(block, malloc_usable_size(block));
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
