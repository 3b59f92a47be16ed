/* For LD_PRELOAD: every fsync waits while the file named by HOLD_FSYNC exists. */
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int after_release(long call, int descriptor) {
    const char *flag = getenv("HOLD_FSYNC");
    while (flag != NULL && access(flag, F_OK) == 0) {
        usleep(20000);
    }
    return (int) syscall(call, descriptor);
}

int fsync(int descriptor) { return after_release(SYS_fsync, descriptor); }

int fdatasync(int descriptor) { return after_release(SYS_fdatasync, descriptor); }
