/* Moves the wall clock of one process: loaded before the C library (LD_PRELOAD), it adds what CLOCK_OFFSET_FILE says (whole
 * seconds, read again each second) to every answer of the wall clock. Timers follow the monotonic clock and are left alone,
 * as on a machine whose clock was set. Allocates nothing and looks nothing up at the start: with libfaketime, which does, a
 * program that brings its own allocator cannot start. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static atomic_long offset_seconds;
static atomic_long read_at = -1;

static long parse(const char *text) {
    long value = 0, sign = *text == '-' ? -1 : 1;
    for (text += *text == '-' || *text == '+'; *text >= '0' && *text <= '9'; text++) value = value * 10 + (*text - '0');
    return sign * value;
}

static void read_offset(void) {
    const char *path = getenv("CLOCK_OFFSET_FILE");
    char text[32];
    int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (file < 0) return;
    ssize_t length = read(file, text, sizeof text - 1);
    close(file);
    if (length <= 0) return;
    text[length] = 0;
    atomic_store(&offset_seconds, parse(text));
}

static long offset(void) {
    int before = errno;
    struct timespec monotonic;
    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &monotonic);
    long last = atomic_load(&read_at);
    /* One caller reads the file, the others go on with what it said before. */
    if (last != monotonic.tv_sec && atomic_compare_exchange_strong(&read_at, &last, monotonic.tv_sec)) read_offset();
    errno = before;
    return atomic_load(&offset_seconds);
}

int clock_gettime(clockid_t clock, struct timespec *at) {
    long result = syscall(SYS_clock_gettime, clock, at);
    if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI)) at->tv_sec += offset();
    return (int)result;
}

#if __GLIBC_PREREQ(2, 31)
int gettimeofday(struct timeval *restrict at, void *restrict zone) {
#else
int gettimeofday(struct timeval *restrict at, struct timezone *restrict zone) {
#endif
    struct timespec now;
    (void)zone;
    clock_gettime(CLOCK_REALTIME, &now);
    at->tv_sec = now.tv_sec;
    at->tv_usec = now.tv_nsec / 1000;
    return 0;
}

time_t time(time_t *at) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (at) *at = now.tv_sec;
    return now.tv_sec;
}

/* A wait until a time of the wall clock: the kernel compares it with its own. */
int pthread_cond_timedwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex,
                           const struct timespec *restrict until) {
    static int (*_Atomic real)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
    if (!real) real = (int (*)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *))dlsym(RTLD_NEXT, "pthread_cond_timedwait");
    struct timespec kernel_time = *until;
    kernel_time.tv_sec -= offset();
    return real(condition, mutex, &kernel_time);
}
