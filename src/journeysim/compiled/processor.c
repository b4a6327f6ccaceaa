/* What the processor can run, which decides between the two libraries for x86-64. */
#include <stdint.h>

#include "export.h"

#ifdef __x86_64__
#include <cpuid.h>
#endif

/* Return whether the processor has AVX2 and the operating system saves its registers. */
EXPORT int64_t can_run_avx2(void) {
#ifdef __x86_64__
    const unsigned int vector_registers = 6; /* the XMM and YMM bits of XCR0 */
    unsigned int eax, ebx, ecx, edx;
    if (!__get_cpuid(1, &eax, &ebx, &ecx, &edx) || !(ecx & bit_OSXSAVE) || !(ecx & bit_AVX)) return 0;
    __asm__ volatile("xgetbv" : "=a"(eax), "=d"(edx) : "c"(0));
    if ((eax & vector_registers) != vector_registers) return 0;
    return __get_cpuid_count(7, 0, &eax, &ebx, &ecx, &edx) && (ebx & bit_AVX2);
#else
    return 0;
#endif
}
