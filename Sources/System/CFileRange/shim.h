#include <stdint.h>

// Glibc declares it only with _GNU_SOURCE, which Swift's module of it lacks.
int sync_file_range(int descriptor, int64_t offset, int64_t count, unsigned int flags);

// WAIT_BEFORE | WRITE | WAIT_AFTER, as in <linux/fs.h>.
#define SYNC_FILE_RANGE_WRITE_AND_WAIT 7u
