#pragma once

/* Declarations only: the library is loaded at run time, for training alone. */
#include <xgboost/c_api.h>
