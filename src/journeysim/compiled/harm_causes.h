/* Causes of harm, as in HARM_CAUSES in experience/visits.py. */
#ifndef HARM_CAUSES_H
#define HARM_CAUSES_H

enum Cause { BY_WAITING, BY_INDIFFERENT_STAFF, BY_PRODUCT, CAUSES };

#endif
