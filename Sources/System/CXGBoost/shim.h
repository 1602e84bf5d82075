#pragma once

/* Declarations only: the library is loaded at run time, for training alone. Each type is that of
   a function in the library's header, so that a call through dlsym cannot differ from it. */
#include <xgboost/c_api.h>

typedef __typeof__(XGBGetLastError) *SunnyLastError;
typedef __typeof__(XGDMatrixCreateFromMat) *SunnyMatrixCreate;
typedef __typeof__(XGDMatrixSetInfoFromInterface) *SunnyMatrixSetInfo;
typedef __typeof__(XGDMatrixFree) *SunnyMatrixFree;
typedef __typeof__(XGBoosterCreate) *SunnyBoosterCreate;
typedef __typeof__(XGBoosterSetParam) *SunnyBoosterSetParameter;
typedef __typeof__(XGBoosterUpdateOneIter) *SunnyBoosterUpdate;
typedef __typeof__(XGBoosterPredictFromDMatrix) *SunnyBoosterPredict;
typedef __typeof__(XGBoosterDumpModelEx) *SunnyBoosterDump;
typedef __typeof__(XGBoosterFree) *SunnyBoosterFree;
