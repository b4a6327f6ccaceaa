/* Causes of harm: CAUSES in experience/visits.py. */
#ifndef CAUSES_H
#define CAUSES_H

enum Cause { BY_WAITING, BY_INDIFFERENT_STAFF, BY_PRODUCT, CAUSES };

#endif
