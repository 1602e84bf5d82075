#pragma once

#include <openssl/evp.h>
#include <openssl/err.h>
#include <openssl/x509.h>
#include <openssl/sha.h>
#include <stdbool.h>

// The successors of these functions go through a provider, which allocates, and looks up each
// parameter by its name. For the short inputs of a payment that takes as long as the cipher.
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wdeprecated-declarations"

/// AES-256-GCM, for as long as the process runs. OpenSSL calls a copy of its method directly.
static inline const EVP_CIPHER *ccipher_make_gcm(void) {
    return EVP_CIPHER_meth_dup(EVP_aes_256_gcm());
}

/// A key of HMAC (RFC 2104): the states of SHA-256 behind its inner and its outer pad.
typedef struct {
    SHA256_CTX inner, outer;
} ccipher_hmac_key;

/// The key has 32 bytes.
static inline void ccipher_hmac_expand(ccipher_hmac_key *expanded, const void *key) {
    SHA256_CTX *states[] = {&expanded->inner, &expanded->outer};
    uint8_t pad[SHA256_CBLOCK];
    for (int side = 0; side < 2; side++) {
        for (int place = 0; place < SHA256_CBLOCK; place++) {
            pad[place] = (place < 32 ? ((const uint8_t *)key)[place] : 0) ^ (side ? 0x5C : 0x36);
        }
        SHA256_Init(states[side]);
        SHA256_Update(states[side], pad, sizeof pad);
    }
    OPENSSL_cleanse(pad, sizeof pad);
}

/// HMAC-SHA-256 of one piece behind another. The code has 32 bytes.
static inline void ccipher_hmac(const ccipher_hmac_key *key, const uint8_t *first,
                                size_t first_count, const uint8_t *second, size_t second_count,
                                uint8_t *code) {
    SHA256_CTX state = key->inner;
    SHA256_Update(&state, first, first_count);
    SHA256_Update(&state, second, second_count);
    SHA256_Final(code, &state);
    state = key->outer;
    SHA256_Update(&state, code, SHA256_DIGEST_LENGTH);
    SHA256_Final(code, &state);
    OPENSSL_cleanse(&state, sizeof state);
}

/// The digest has 32 bytes.
static inline void ccipher_sha256(const uint8_t *message, size_t count, uint8_t *digest) {
    SHA256_CTX state;
    SHA256_Init(&state);
    SHA256_Update(&state, message, count);
    SHA256_Final(digest, &state);
    OPENSSL_cleanse(&state, sizeof state);
}

#pragma clang diagnostic pop
