/* Marks for functions: those that Python calls, and loops that may use the processor's wider registers. */
#ifndef EXPORT_H
#define EXPORT_H

#ifdef _WIN32
#define EXPORT __declspec(dllexport)
#else
#define EXPORT __attribute__((visibility("default")))
#endif

#if defined(__GNUC__) && !defined(__clang__) && defined(__x86_64__) && defined(__gnu_linux__)
#define VECTORISED __attribute__((target_clones("avx2", "default"), optimize("O3")))
#define HAS_AVX2 /* where the processor has AVX2 */
#else
#define VECTORISED
#endif

#endif
