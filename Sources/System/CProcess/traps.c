#include "CProcess.h"

#include <execinfo.h>
#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

// A report has addresses of code only. Swift's own backtracer would add registers and memory,
// which may hold a card number.

enum { frame_count_max = 96, stack_byte_count = 1 << 20, report_seconds_max = 2 };

static const int crashes[] = {SIGILL, SIGTRAP, SIGSEGV, SIGBUS, SIGFPE, SIGABRT};
static const char *report_path, *report_head;
static void (*report_handler)(int, int);
static timer_t watchdog;
static int has_watchdog;
static atomic_flag is_reporting = ATOMIC_FLAG_INIT;

static void report(int number) {
    // The trapped code may hold a lock that the handler needs, and the disk may hang.
    struct itimerspec limit = {.it_value = {.tv_sec = report_seconds_max}};
    if (has_watchdog) timer_settime(watchdog, 0, &limit, NULL);
    int file = open(report_path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (file >= 0) {
        char text[1024];
        snprintf(text, sizeof text, "%s\nsignal          %d\n\n", report_head, number);
        void *frames[frame_count_max];
        if (write(file, text, strlen(text)) > 0) {
            backtrace_symbols_fd(frames, backtrace(frames, frame_count_max), file);
        }
    }
    report_handler(file, number == SIGILL || number == SIGTRAP);
}

static struct sigaction earlier[NSIG];

static void on_crash(int number, siginfo_t *info, void *context) {
    if (info->si_code > 0 || info->si_pid == getpid()) {
        if (atomic_flag_test_and_set(&is_reporting)) {
            sleep(report_seconds_max);
        } else {
            report(number);
        }
    }
    sigaction(number, &earlier[number], NULL);
    raise(number);
}

void sunny_report_traps(const char *path, const char *head, void (*handler)(int, int)) {
    report_path = strdup(path);
    report_head = strdup(head);
    report_handler = handler;
    // The first call loads the unwinder.
    void *frame;
    backtrace(&frame, 1);
    struct sigevent end = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGKILL};
    has_watchdog = timer_create(CLOCK_MONOTONIC, &end, &watchdog) == 0;
    struct sigaction action = {.sa_sigaction = on_crash, .sa_flags = SA_SIGINFO | SA_ONSTACK};
    // A second fault within the handler then ends the process at once.
    sigfillset(&action.sa_mask);
    for (size_t place = 0; place < sizeof crashes / sizeof *crashes; place++) {
        sigaction(crashes[place], &action, &earlier[crashes[place]]);
    }
}

void sunny_add_signal_stack(void) {
    stack_t stack = {.ss_sp = malloc(stack_byte_count), .ss_size = stack_byte_count};
    if (stack.ss_sp != NULL) sigaltstack(&stack, NULL);
}
