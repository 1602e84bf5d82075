#pragma once

/* Declarations only: the module is loaded at run time. */
#include <softhsm/cryptoki.h>
