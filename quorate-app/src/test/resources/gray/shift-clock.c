/* For LD_PRELOAD: the wall clock is wrong by the seconds in the file named by SHIFT_CLOCK (64 bits, native order). */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static int (*original)(clockid_t, struct timespec *);
static volatile int64_t *seconds;

__attribute__((constructor)) static void map_shift(void) {
    int descriptor = open(getenv("SHIFT_CLOCK"), O_RDONLY);
    seconds = mmap(NULL, sizeof *seconds, PROT_READ, MAP_SHARED, descriptor, 0);
    if (seconds == MAP_FAILED) {
        abort();
    }
    close(descriptor);
    original = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    int result = original(clock, time);
    if (result == 0 && clock == CLOCK_REALTIME) {
        time->tv_sec += *seconds;
    }
    return result;
}
