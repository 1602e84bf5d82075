#pragma once

#include <expat.h>
#include <string.h>
#include <strings.h>

/* Describes windows-1252 and ISO-8859-15, which expat lacks, by their differences from ISO-8859-1.
   The tables of iconv are modules that a small image does not have. */
static inline int cexpat_describe_encoding(void *context, const char *name, XML_Encoding *info) {
    static const int windows[32] = {
        0x20AC, -1,     0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160,
        0x2039, 0x0152, -1,     0x017D, -1,     -1,     0x2018, 0x2019, 0x201C, 0x201D, 0x2022,
        0x2013, 0x2014, 0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, -1,     0x017E, 0x0178};
    static const int latin9[8][2] = {
        {0xA4, 0x20AC}, {0xA6, 0x0160}, {0xA8, 0x0161}, {0xB4, 0x017D},
        {0xB8, 0x017E}, {0xBC, 0x0152}, {0xBD, 0x0153}, {0xBE, 0x0178}};
    for (int byte = 0; byte < 256; byte++) info->map[byte] = byte;
    if (!strcasecmp(name, "windows-1252") || !strcasecmp(name, "cp1252")) {
        memcpy(info->map + 0x80, windows, sizeof windows);
    } else if (!strcasecmp(name, "iso-8859-15")) {
        for (int row = 0; row < 8; row++) info->map[latin9[row][0]] = latin9[row][1];
    } else if (strcasecmp(name, "latin1") && strcasecmp(name, "latin-1")) {
        return XML_STATUS_ERROR;
    }
    return XML_STATUS_OK;
}

static inline void cexpat_read_further_encodings(XML_Parser parser) {
    XML_SetUnknownEncodingHandler(parser, cexpat_describe_encoding, NULL);
}
