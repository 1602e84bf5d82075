#include "assets.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const struct sunny_asset assets[] = {
// Without `make`, the program is built without its pages' scripts and styles.
#if __has_include("built/table.h")
#include "built/table.h"
#endif
    {0}};

const struct sunny_asset *sunny_assets(void) { return assets; }
