/* Function attributes. EXPORT marks functions that Python calls, and VECTORISED marks loops that can use AVX2. */
#ifndef EXPORT_H
#define EXPORT_H

#ifdef _WIN32
#define EXPORT __declspec(dllexport)
#else
#define EXPORT __attribute__((visibility("default")))
#endif

#if defined(__GNUC__) && !defined(__clang__) && defined(__x86_64__) && defined(__gnu_linux__)
#define VECTORISED __attribute__((target_clones("avx2", "default"), optimize("O3")))
#define HAS_AVX2 /* AVX2 code can be compiled; it runs only if the processor supports it */
#else
#define VECTORISED
#endif

#endif
