#include "languages.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const struct sunny_language languages[] = {
// `Sources/Web/build` lists the files. Without `make`, the pages have only English.
#if __has_include("built/table.h")
#include "built/table.h"
#else
    {"en", (const unsigned char[]){
#embed "../PayerPages/Languages/en.json"
               , 0}},
#endif
    {0}};

const struct sunny_language *sunny_languages(void) { return languages; }
