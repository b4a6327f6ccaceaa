/* Memory of large arrays, of which every batch of days needs as many again: the C library of GNU would hand it
   back to the system each time, and get it cleared and page by page. Here it keeps up to 128 MB at hand. */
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

/* Asks for huge pages for the next 90 MB of the heap, as NumPy does for single arrays of 4 MB or more. A market
   jumps between many smaller arrays, and with ordinary pages loses about 5% of its time to address translation.
   The memory is not touched, and a limited address space is left alone. */
static void advise_huge_pages(void) {
#ifdef MADV_HUGEPAGE
    enum { PARTS = 3, SIZE = 30 << 20 }; /* each below the threshold, so that it is taken from the heap */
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
    mallopt(M_TRIM_THRESHOLD, 128 << 20);
    advise_huge_pages();
}
#endif

/* What is said when a library aborts for lack of memory, of which no code in Python hears. */
static char abort_message[4096];
static size_t length;
static int exit_code;

static void handle_abort(int signal) {
    (void)signal;
    int64_t written = write(2, abort_message, length);
    (void)written; /* somebody may have closed it */
    _exit(exit_code);
}

EXPORT void exit_on_abort(const char *message, int64_t size, int64_t code) {
    length = (size_t)size < sizeof abort_message ? (size_t)size : sizeof abort_message;
    memcpy(abort_message, message, length);
    exit_code = (int)code;
    signal(SIGABRT, handle_abort);
}
