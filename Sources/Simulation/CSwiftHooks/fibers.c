#define _GNU_SOURCE
#include "CSwiftHooks.h"

#include <stdlib.h>
#include <sys/mman.h>
#include <ucontext.h>
#include <unistd.h>

struct CSwiftFiber {
    ucontext_t own;
    ucontext_t caller;
    void *stack;
    size_t stackByteCount;
    void (*body)(void *);
    void *context;
};

// `makecontext` passes only `int` arguments.
static _Thread_local CSwiftFiber *resumed;

static void enter(void) { resumed->body(resumed->context); }

CSwiftFiber *CSwiftMakeFiber(size_t stackByteCount, void (*body)(void *context), void *context) {
    CSwiftFiber *fiber = calloc(1, sizeof *fiber);
    if (!fiber) return NULL;
    fiber->stackByteCount = stackByteCount;
    fiber->body = body;
    fiber->context = context;
    fiber->stack = mmap(
        NULL, stackByteCount, PROT_READ | PROT_WRITE,
        MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_STACK, -1, 0);
    // The lowest page catches an overflow.
    if (fiber->stack == MAP_FAILED || mprotect(fiber->stack, (size_t)getpagesize(), PROT_NONE) != 0
        || getcontext(&fiber->own) != 0) {
        CSwiftFreeFiber(fiber);
        return NULL;
    }
    fiber->own.uc_stack.ss_sp = fiber->stack;
    fiber->own.uc_stack.ss_size = stackByteCount;
    fiber->own.uc_link = &fiber->caller;
    makecontext(&fiber->own, enter, 0);
    return fiber;
}

void CSwiftResumeFiber(CSwiftFiber *fiber) {
    resumed = fiber;
    swapcontext(&fiber->caller, &fiber->own);
}

void CSwiftSuspendFiber(CSwiftFiber *fiber) { swapcontext(&fiber->own, &fiber->caller); }

void CSwiftFreeFiber(CSwiftFiber *fiber) {
    if (fiber->stack != MAP_FAILED) munmap(fiber->stack, fiber->stackByteCount);
    free(fiber);
}
