// Injects disk faults and clock jumps into a process that loads this library by LD_PRELOAD. The test changes the faults at run time in the
// file RAFTD_FAULTS, which both processes map. Disk faults affect only files below RAFTD_FAULTS_DIR.
//
// gcc -shared -fPIC -O2 -o faults.so faults.c -ldl
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum disk { OK, FAIL_SYNC, SLOW_SYNC, SHORT_WRITES, FULL, UNREADABLE, KILL_IN_SYNC, IGNORE_SYNC, BLOCK_READS };

// Preload.java writes this layout.
struct control {
    volatile int32_t disk;
    volatile int32_t argument; // SLOW_SYNC: delay in milliseconds; KILL_IN_SYNC: number of syncs until the process is killed
    volatile int64_t clock_offset_nanos;
    volatile int64_t clock_origin_nanos; // when the changed rate took effect
    volatile int64_t clock_rate_percent;
};

static struct control *control;
static char directory[4096];
static size_t directory_length;

__attribute__((constructor)) static void start(void) {
    const char *path = getenv("RAFTD_FAULTS"), *dir = getenv("RAFTD_FAULTS_DIR");
    int fd = path && dir ? open(path, O_RDWR | O_CLOEXEC) : -1;
    if (fd < 0)
        return;
    void *map = mmap(NULL, sizeof(struct control), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    close(fd);
    snprintf(directory, sizeof directory, "%s/", dir);
    directory_length = strlen(directory);
    if (map != MAP_FAILED)
        control = map;
}

// Returns the fault to inject into a call on this file descriptor.
static enum disk fault(int fd) {
    if (!control || control->disk == OK)
        return OK;
    char link[64], file[4096];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = readlink(link, file, sizeof file - 2);
    if (length < 0)
        return OK;
    file[length] = '/'; // so that the directory itself matches, too
    file[length + 1] = 0;
    return strncmp(file, directory, directory_length) == 0 ? (enum disk) control->disk : OK;
}

static int fail_with(int error) {
    errno = error;
    return -1;
}

// The overridden function of libc. It is looked up only once, because programs read clocks often.
#define REAL(name) \
    ({ \
        static __typeof__(&name) real; \
        if (!real) \
            real = (__typeof__(&name)) dlsym(RTLD_NEXT, #name); \
        real; \
    })

static int sync_with_fault(int fd, int (*real)(int)) {
    switch (fault(fd)) {
    case FAIL_SYNC:
        return fail_with(EIO);
    case SLOW_SYNC:
        usleep((useconds_t) control->argument * 1000);
        break;
    case IGNORE_SYNC:
        return 0;
    case KILL_IN_SYNC:
        if (__sync_sub_and_fetch(&control->argument, 1) <= 0)
            kill(getpid(), SIGKILL);
        break;
    default:
        break;
    }
    return real(fd);
}

int fsync(int fd) {
    return sync_with_fault(fd, REAL(fsync));
}

int fdatasync(int fd) {
    return sync_with_fault(fd, REAL(fdatasync));
}

// Only writes that extend the file need space.
static int grows(int fd, off64_t end) {
    struct stat64 file;
    return fstat64(fd, &file) != 0 || end > file.st_size;
}

ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t offset) {
    switch (fault(fd)) {
    case FULL:
        if (grows(fd, offset + (off64_t) count))
            return fail_with(ENOSPC);
        break;
    case SHORT_WRITES:
        count = count > 1 ? 1 + (size_t) rand() % count : count;
        break;
    default:
        break;
    }
    return REAL(pwrite64)(fd, bytes, count, offset);
}

ssize_t pread64(int fd, void *bytes, size_t count, off64_t offset) {
    while (fault(fd) == BLOCK_READS)
        usleep(10000);
    return fault(fd) == UNREADABLE ? fail_with(EIO) : REAL(pread64)(fd, bytes, count, offset);
}

static int64_t shifted(int64_t nanos) {
    return control ? nanos + control->clock_offset_nanos + (nanos - control->clock_origin_nanos) / 100 * (control->clock_rate_percent - 100)
                   : nanos;
}

int clock_gettime(clockid_t id, struct timespec *time) {
    int status = REAL(clock_gettime)(id, time);
    if (status == 0 && id == CLOCK_REALTIME) {
        int64_t nanos = shifted(time->tv_sec * INT64_C(1000000000) + time->tv_nsec);
        time->tv_sec = nanos / INT64_C(1000000000);
        time->tv_nsec = nanos % INT64_C(1000000000);
    }
    return status;
}

int gettimeofday(struct timeval *restrict time, void *restrict zone) {
    struct timespec now;
    (void) zone;
    clock_gettime(CLOCK_REALTIME, &now);
    time->tv_sec = now.tv_sec;
    time->tv_usec = now.tv_nsec / 1000;
    return 0;
}

time_t time(time_t *at) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (at)
        *at = now.tv_sec;
    return now.tv_sec;
}
