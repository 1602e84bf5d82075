// Starts a program that can read and compute, and little else. The filter needs no privilege and no
// namespace, so it also works in a container and under the packaged unit of systemd.
#define _GNU_SOURCE
#include "CProcess.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#if defined(__x86_64__)
#define ARCHITECTURE AUDIT_ARCH_X86_64
#else
#define ARCHITECTURE AUDIT_ARCH_AARCH64
#endif

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define PASS BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
#define FAIL(code) BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | (code))
#define ALLOW(call) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_##call, 0, 1), PASS
#define BY_FLAGS(call, argument, flags, with, without)                           \
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_##call, 0, 4), LOAD(args[argument]), \
        BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, (flags), 0, 1), with, without
#define WRITING (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)

static struct sock_filter rules[] = {
    LOAD(arch), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARCHITECTURE, 1, 0),
    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS), LOAD(nr),
    // Files, to read. The only descriptors to write to are those of the output.
    BY_FLAGS(openat, 2, WRITING, FAIL(EROFS), PASS),
    ALLOW(read), ALLOW(readv), ALLOW(pread64), ALLOW(lseek), ALLOW(close), ALLOW(fcntl),
    ALLOW(fstat), ALLOW(newfstatat), ALLOW(statx), ALLOW(faccessat), ALLOW(readlinkat),
    ALLOW(getdents64), ALLOW(getcwd), ALLOW(write), ALLOW(writev),
#if defined(__x86_64__)
    BY_FLAGS(open, 1, WRITING, FAIL(EROFS), PASS),
    ALLOW(stat), ALLOW(lstat), ALLOW(access), ALLOW(readlink), ALLOW(arch_prctl), ALLOW(time),
#endif
    ALLOW(brk), ALLOW(mmap), ALLOW(munmap), ALLOW(mremap), ALLOW(mprotect), ALLOW(madvise),
    // Threads, but no process that could outlive its deadline.
    BY_FLAGS(clone, 0, CLONE_THREAD, PASS, FAIL(EPERM)),
    ALLOW(futex), ALLOW(set_tid_address), ALLOW(set_robust_list), ALLOW(rseq), ALLOW(sched_yield),
    ALLOW(sched_getaffinity), ALLOW(getcpu), ALLOW(getpid), ALLOW(gettid), ALLOW(getuid),
    ALLOW(geteuid), ALLOW(getgid), ALLOW(getegid), ALLOW(getrandom), ALLOW(getrusage),
    ALLOW(sysinfo), ALLOW(uname), ALLOW(clock_gettime), ALLOW(gettimeofday), ALLOW(nanosleep),
    ALLOW(clock_nanosleep), ALLOW(rt_sigaction), ALLOW(rt_sigprocmask), ALLOW(rt_sigreturn),
    ALLOW(restart_syscall), ALLOW(execve), ALLOW(exit), ALLOW(exit_group),
    // Its own limits, which it cannot raise without a privilege.
    BY_FLAGS(prlimit64, 0, ~0U, FAIL(EPERM), PASS),
    // Libraries then fall back to an older call, as from clone3 to clone.
    FAIL(ENOSYS),
};

// Runs in the parent's memory, so it makes only system calls. Returns on failure.
static void become(char *const *arguments, const int *streams, unsigned long byte_count) {
    static char *const environment[] = {"HOME=/nonexistent", "TZ=UTC", NULL};
    struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
    struct rlimit memory = {byte_count, byte_count}, none = {0, 0}, files;
    for (int stream = 0; stream < 3; stream++) {
        if (dup2(streams[stream], stream) < 0) return;
    }
    if (syscall(SYS_close_range, 3, ~0U, 0) != 0) {
        if (getrlimit(RLIMIT_NOFILE, &files) != 0) return;
        for (rlim_t file = 3; file < files.rlim_cur; file++) syscall(SYS_close, file);
    }
    // Payments go first. This fails only where the priority is lower already.
    setpriority(PRIO_PROCESS, 0, 5);
    if (setrlimit(RLIMIT_DATA, &memory) == 0 && setrlimit(RLIMIT_CORE, &none) == 0 &&
        prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
        prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0) {
        execve(arguments[0], arguments, environment);
    }
}

int sunny_start_confined(char *const *arguments, const int *streams, unsigned long byte_count) {
    // No handler of the parent may run in the child.
    sigset_t all, before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    volatile int failure = 0;
    // A fork would stall the node while its page tables are copied.
    pid_t child = vfork();
    if (child == 0) {
        become(arguments, streams, byte_count);
        failure = errno;
        _exit(127);
    }
    if (child < 0) failure = errno;
    if (child > 0 && failure != 0) waitpid(child, NULL, 0);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return failure == 0 ? child : -failure;
}

int sunny_open_memory_file(void) { return memfd_create("sunny", MFD_CLOEXEC); }
