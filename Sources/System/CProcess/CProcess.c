#include "CProcess.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

// Written by `make`; a build without it knows neither its release nor its commit.
#if __has_include("build.h")
#include "build.h"
#else
#define SUNNY_COMMIT "unknown"
#define SUNNY_DATE "unknown"
#define SUNNY_SWIFT "unknown"
#endif
// Also for a build.h that an older checkout has left.
#ifndef SUNNY_RELEASE
#define SUNNY_RELEASE "unknown"
#endif

const char *sunny_build_release(void) { return SUNNY_RELEASE; }
const char *sunny_build_commit(void) { return SUNNY_COMMIT; }
const char *sunny_build_date(void) { return SUNNY_DATE; }
const char *sunny_build_swift(void) { return SUNNY_SWIFT; }

int sunny_forbid_memory_dumps(void) {
    struct rlimit none = {0, 0};
    if (setrlimit(RLIMIT_CORE, &none) != 0) return errno;
    if (prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) != 0) return errno;
    return 0;
}

unsigned long sunny_raise_file_limit(unsigned long wanted, unsigned long *before) {
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return 0;
    *before = limit.rlim_cur;
    if (limit.rlim_cur >= wanted) return limit.rlim_cur;
    limit.rlim_cur = limit.rlim_max < wanted ? limit.rlim_max : wanted;
    return setrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : *before;
}

int sunny_lock_file(int descriptor, int exclusive, int waits) {
    int operation = (exclusive ? LOCK_EX : LOCK_SH) | (waits ? 0 : LOCK_NB);
    while (flock(descriptor, operation) != 0) {
        if (errno != EINTR) return errno;
    }
    return 0;
}

int sunny_open_pipe(int *ends) { return syscall(SYS_pipe2, ends, O_CLOEXEC) == 0 ? 0 : errno; }
