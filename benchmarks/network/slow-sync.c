// A library for LD_PRELOAD that adds 1 ms to each sync, as a network disk does. It also reaches native code, such as RocksDB.
#define _GNU_SOURCE
#include <errno.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int delayed(long result) {
    struct timespec left = {.tv_nsec = 1000000};
    while (clock_nanosleep(CLOCK_MONOTONIC, 0, &left, &left) == EINTR) continue;
    return result;
}

int fsync(int file) {
    return delayed(syscall(SYS_fsync, file));
}

int fdatasync(int file) {
    return delayed(syscall(SYS_fdatasync, file));
}
