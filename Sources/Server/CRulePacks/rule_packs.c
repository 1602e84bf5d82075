#include "rule_packs.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char eea[] = {
#embed "eea.yaml"
    , 0};

static const unsigned char uk[] = {
#embed "uk.yaml"
    , 0};

static const unsigned char india[] = {
#embed "india.yaml"
    , 0};

static const unsigned char us[] = {
#embed "us.yaml"
    , 0};

static const unsigned char schemes[] = {
#embed "schemes.yaml"
    , 0};

static const unsigned char *const all[] = {eea, uk, india, us, schemes};

const unsigned char *sunny_rule_pack(int place) { return all[place]; }
