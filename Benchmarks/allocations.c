/* Loaded before all other libraries (LD_PRELOAD), it appends the callers of every SAMPLE-th malloc
 * to the file that SUNNY_ALLOCATIONS names, as offsets into the program. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <execinfo.h>
#include <fcntl.h>
#include <link.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

static int samples = -1;
static uintptr_t base;
static _Thread_local unsigned count __attribute__((tls_model("initial-exec")));

static int find_program(struct dl_phdr_info *first, size_t size, void *unused) {
    base = first->dlpi_addr;
    return 1;
}

__attribute__((constructor)) static void begin(void) {
    void *frame;
    /* The first call loads the unwinder, which allocates. */
    backtrace(&frame, 1);
    dl_iterate_phdr(find_program, 0);
    samples = open(getenv("SUNNY_ALLOCATIONS"), O_WRONLY | O_APPEND | O_CLOEXEC);
}

void *malloc(size_t size) {
    static void *(*real)(size_t);
    if (!real) real = dlsym(RTLD_NEXT, "malloc");
    if (++count % SAMPLE == 0 && samples >= 0) {
        uintptr_t frames[DEPTH] = {0};
        for (int i = backtrace((void **)frames, DEPTH); i-- > 0;) frames[i] -= base;
        if (write(samples, frames, sizeof frames) < 0) abort();
    }
    return real(size);
}
