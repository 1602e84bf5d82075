#pragma once

/* Declarations only: both libraries are loaded at run time. Each type is that of a function in the
   library's header, so that a call through dlsym cannot differ from it. */
#include <maxminddb.h>
#include <modsecurity/modsecurity.h>
#include <modsecurity/rules_set.h>

typedef __typeof__(msc_init) *SunnyEngineCreate;
typedef __typeof__(msc_set_log_cb) *SunnyEngineSetLog;
typedef __typeof__(msc_create_rules_set) *SunnyRulesCreate;
typedef __typeof__(msc_rules_add) *SunnyRulesAdd;
typedef __typeof__(msc_new_transaction) *SunnyTransactionCreate;
typedef __typeof__(msc_process_uri) *SunnyProcessTarget;
typedef __typeof__(msc_add_request_header) *SunnyAddHeader;
typedef __typeof__(msc_process_request_headers) *SunnyProcessHeaders;
typedef __typeof__(msc_append_request_body) *SunnyAddBody;
typedef __typeof__(msc_process_request_body) *SunnyProcessBody;
typedef __typeof__(msc_intervention) *SunnyIntervention;
typedef __typeof__(msc_transaction_cleanup) *SunnyTransactionFree;
typedef __typeof__(MMDB_open) *SunnyDatabaseOpen;
typedef __typeof__(MMDB_close) *SunnyDatabaseClose;
typedef __typeof__(MMDB_strerror) *SunnyDatabaseError;
typedef __typeof__(MMDB_lookup_sockaddr) *SunnyDatabaseFind;
typedef __typeof__(MMDB_aget_value) *SunnyDatabaseValue;

/* The value at one or two keys of the record of an address, which has 4 or 16 bytes. */
static inline MMDB_entry_data_s sunny_address_value(
    SunnyDatabaseFind find, SunnyDatabaseValue read, const MMDB_s *database,
    const unsigned char *address, long count, const char *key, const char *inner_key) {
    struct sockaddr_in four = {.sin_family = AF_INET};
    struct sockaddr_in6 six = {.sin6_family = AF_INET6};
    MMDB_entry_data_s none = {0}, value;
    if (count != 4 && count != 16) return none;
    __builtin_memcpy(count == 4 ? (void *)&four.sin_addr : (void *)&six.sin6_addr, address, count);
    int error;
    MMDB_lookup_result_s found = find(database, count == 4 ? (void *)&four : (void *)&six, &error);
    if (error != MMDB_SUCCESS || !found.found_entry) return none;
    const char *path[] = {key, inner_key, 0};
    return read(&found.entry, &value, path) == MMDB_SUCCESS && value.has_data ? value : none;
}

/* Glibc declares it only with _GNU_SOURCE. */
int sunny_memory_file(const char *name, unsigned flags) __asm__("memfd_create");
