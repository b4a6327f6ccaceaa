/* Process-wide settings: allocator tuning and an abort handler.
 *
 * Every batch of days allocates the same large arrays again. By default, glibc would return them to the system each
 * time and then fault in zeroed pages, so it is configured to retain up to 256 MB. */
#define _DEFAULT_SOURCE /* for madvise() */
#include "export.h"
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#ifdef __GLIBC__
#include <malloc.h>
#include <sys/mman.h>
#include <sys/resource.h>

/* Requests huge pages for the next 210 MB of the heap, as NumPy does for single arrays of 4 MB or more. A market
 * accesses many smaller arrays at random, and with ordinary pages loses about 5% of its time to address translation.
 * The memory is not touched, and nothing is done if the address space is limited. */
static void advise_huge_pages(void) {
#ifdef MADV_HUGEPAGE
    enum { PARTS = 7, SIZE = 30 << 20 }; /* each below the mmap threshold, so it comes from the heap */
    struct rlimit limit;
    if (getrlimit(RLIMIT_AS, &limit) || limit.rlim_cur != RLIM_INFINITY) return;
    uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE);
    void *part[PARTS];
    for (int i = 0; i < PARTS; i++)
        if ((part[i] = malloc(SIZE))) madvise((void *)((uintptr_t)part[i] / page * page), SIZE, MADV_HUGEPAGE);
    for (int i = 0; i < PARTS; i++) free(part[i]);
#endif
}

__attribute__((constructor)) static void configure_allocator(void) {
    mallopt(M_MMAP_THRESHOLD, 32 << 20);
    mallopt(M_TRIM_THRESHOLD, 256 << 20);
    advise_huge_pages();
}
#endif

/* Returns the retained memory to the system. */
EXPORT void release_memory(int64_t kept_bytes) {
#ifdef __GLIBC__
    malloc_trim((size_t)kept_bytes);
#else
    (void)kept_bytes;
#endif
}

/* The message to print if a library aborts for lack of memory, which Python code cannot catch. */
static char abort_message[4096];
static size_t length;
static int exit_code;

static void handle_abort(int signal) {
    (void)signal;
    int64_t written = write(2, abort_message, length);
    (void)written; /* stderr may be closed */
    _exit(exit_code);
}

EXPORT void exit_on_abort(const char *message, int64_t size, int64_t code) {
    length = (size_t)size < sizeof abort_message ? (size_t)size : sizeof abort_message;
    memcpy(abort_message, message, length);
    exit_code = (int)code;
    signal(SIGABRT, handle_abort);
}
