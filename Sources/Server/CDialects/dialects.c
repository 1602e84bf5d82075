#include "dialects.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char sunny[] = {
#embed "sunny.yaml"
    , 0};

const unsigned char *sunny_dialect_sunny(void) { return sunny; }

static const unsigned char iso1987[] = {
#embed "iso1987.yaml"
    , 0};

const unsigned char *sunny_dialect_iso1987(void) { return iso1987; }

static const unsigned char iso1987_bcd[] = {
#embed "iso1987-bcd.yaml"
    , 0};

const unsigned char *sunny_dialect_iso1987_bcd(void) { return iso1987_bcd; }

static const unsigned char iso1993[] = {
#embed "iso1993.yaml"
    , 0};

const unsigned char *sunny_dialect_iso1993(void) { return iso1993; }
