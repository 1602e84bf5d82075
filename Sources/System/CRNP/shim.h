#pragma once

/* Declarations only: the library is loaded at run time, for card files alone. Each member has the
   type of its function in the library's header, so that a call through dlsym cannot differ. */
#include <dlfcn.h>
#include <rnp/rnp.h>
#include <rnp/rnp_err.h>

#define SUNNY_RNP_FUNCTIONS(F)                                                                   \
    F(ffi_create) F(import_keys) F(get_secret_key_count) F(locate_key)                           \
    F(identifier_iterator_create) F(identifier_iterator_next)                                    \
    F(key_is_primary) F(key_is_valid) F(key_get_default_key) F(key_get_subkey_at) F(key_get_alg) \
    F(key_get_bits) F(key_get_fprint) F(key_protect) F(key_unlock) F(key_export)                 \
    F(input_from_memory) F(input_from_callback) F(output_to_callback) F(output_pipe)             \
    F(output_finish) F(buffer_destroy)                                                           \
    F(op_generate_create) F(op_generate_subkey_create) F(op_generate_set_bits)                   \
    F(op_generate_set_userid) F(op_generate_set_expiration) F(op_generate_execute)               \
    F(op_generate_get_key)                                                                       \
    F(op_verify_create) F(op_verify_set_flags) F(op_verify_execute)                              \
    F(op_verify_get_protection_info)                                                             \
    F(op_encrypt_create) F(op_encrypt_add_recipient) F(op_encrypt_set_cipher)                    \
    F(op_encrypt_set_compression) F(op_encrypt_execute)

#define SUNNY_RNP_MEMBER(name) __typeof__(rnp_##name) *name;
typedef struct {
    SUNNY_RNP_FUNCTIONS(SUNNY_RNP_MEMBER)
} SunnyRNP;

/* False without the library, or with one that lacks a function. */
static inline bool sunny_load_rnp(SunnyRNP *functions) {
    void *library = dlopen("librnp.so.0", RTLD_NOW | RTLD_LOCAL);
#define SUNNY_RNP_FIND(name) &&(functions->name = dlsym(library, "rnp_" #name))
    return library SUNNY_RNP_FUNCTIONS(SUNNY_RNP_FIND);
}
