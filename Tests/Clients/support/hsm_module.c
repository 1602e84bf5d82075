/* A PKCS#11 module that passes calls to SoftHSM2, and refuses what the HSM of its PROFILE refuses.
 * No profile was compared with a device. Each follows its maker's words or code:
 *
 *   AWS       awsdocs/aws-cloudhsm-user-guide at e9cbb77: pkcs11-mechanisms.md, pkcs11-pin.md
 *   YUBIHSM   Yubico/yubihsm-shell at 428bfdd: pkcs11/util_pkcs11.c, pkcs11/yubihsm_pkcs11.c
 *   GOOGLE    GoogleCloudPlatform/kms-integrations at 032d57b: the user guide of kmsp11
 *   LUNA      thalesdocs.com, Luna 7 SDK: "Key Attribute Defaults"; "CKM_AES_GCM" in FIPS mode
 *   NITROKEY  CardContact/sc-hsm-embedded at c875eca: src/pkcs11/token-sc-hsm.c
 *
 * The makers do not name every error code; those are ours. SOFTHSM refuses nothing, and CARELESS
 * ignores what makes a key safe. All misbehave while the vault's folder has a file of such a name.
 */
#include <dlfcn.h>
#include <signal.h>
#include <softhsm/cryptoki.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SOFTHSM, CARELESS, AWS, YUBIHSM, GOOGLE, LUNA, NITROKEY };

static CK_FUNCTION_LIST *real, own;

/* Faults */

static int is_there(const char *name) { return !access(name, F_OK); }

static void append(const char *name, const char *text) {
    FILE *file = fopen(name, "a");
    if (file) fprintf(file, "%s ", text), fclose(file);
}

/* Ends the node as a power cut would, at the step whose number is in the file "dies". */
static void step(void) {
    static int count;
    int last = 0;
    FILE *file = fopen("dies", "r");
    if (!file) return;
    if (fscanf(file, "%d", &last) == 1 && ++count >= last) {
        unlink("dies");
        kill(getppid(), SIGKILL);
        _exit(1);
    }
    fclose(file);
}

static long changed(const char *name) {
    struct stat file = {0};
    stat(name, &file);
    return file.st_mtim.tv_sec * 1000000000L + file.st_mtim.tv_nsec;
}

/* Tells apart two files that were stored within one tick of the clock. */
static long identity(const char *name) {
    struct stat file = {0};
    stat(name, &file);
    return changed(name) + (long)file.st_ino;
}

/* Each newly stored file is a step, and so is each key that was made or destroyed. */
static void note(const char *call) {
    static long seen;
    long keys = changed("protected-keys"), keyring = changed("keyring");
    long stored = keys > keyring ? keys : keyring;
    long both = identity("protected-keys") + identity("keyring");
    if (both != seen && stored > changed("dies")) step();
    seen = both;
    if (is_there("calls")) append("calls", call);
}

/* Mechanisms */

static int has(CK_MECHANISM_TYPE type) {
    if (PROFILE == SOFTHSM || PROFILE == CARELESS || PROFILE == LUNA) return 1;
    switch (type) {
    case CKM_AES_KEY_GEN: case CKM_AES_CBC: return 1;
    case CKM_GENERIC_SECRET_KEY_GEN: case CKM_SHA256_HMAC: return PROFILE != NITROKEY;
    case CKM_AES_CMAC: return PROFILE == AWS || PROFILE == NITROKEY;
    case CKM_AES_GCM: return PROFILE == AWS;
    default: return 0; /* Also CKM_AES_KEY_WRAP. */
    }
}

static CK_RV list(CK_SLOT_ID slot, CK_MECHANISM_TYPE *types, CK_ULONG *count) {
    CK_RV result = real->C_GetMechanismList(slot, types, count);
    CK_ULONG kept = 0;
    if (result || !types) return result;
    for (CK_ULONG at = 0; at < *count; at++)
        if (has(types[at])) types[kept++] = types[at];
    *count = kept;
    return CKR_OK;
}

/* Logging in */

static long wrong_pins(void) {
    struct stat file = {0};
    stat("tries", &file);
    return file.st_size / 2;
}

static CK_RV token_info(CK_SLOT_ID slot, CK_TOKEN_INFO *info) {
    CK_RV result = real->C_GetTokenInfo(slot, info);
    if (PROFILE == NITROKEY && wrong_pins() == 2) info->flags |= CKF_USER_PIN_FINAL_TRY;
    if (PROFILE == NITROKEY && wrong_pins() > 2) info->flags |= CKF_USER_PIN_LOCKED;
    return result;
}

static CK_RV log_in(CK_SESSION_HANDLE session, CK_USER_TYPE user, CK_BYTE *pin, CK_ULONG count) {
    note("C_Login");
    if (is_there("logs in slowly")) sleep(4);
    if (PROFILE == AWS && !memchr(pin, ':', count)) return CKR_PIN_INCORRECT;
    CK_RV result = real->C_Login(session, user, pin, count);
    if (result == CKR_PIN_INCORRECT) append("tries", "x");
    return result;
}

/* Objects */

static CK_ATTRIBUTE *in(CK_ATTRIBUTE *list, CK_ULONG count, CK_ATTRIBUTE_TYPE type) {
    for (CK_ULONG at = 0; at < count; at++)
        if (list[at].type == type) return &list[at];
    return NULL;
}

static int is_set(CK_ATTRIBUTE *list, CK_ULONG count, CK_ATTRIBUTE_TYPE type) {
    return in(list, count, type) && *(CK_BBOOL *)in(list, count, type)->pValue;
}

static int is_guarded(CK_ATTRIBUTE *list, CK_ULONG count) {
    return is_set(list, count, CKA_PRIVATE) && is_set(list, count, CKA_SENSITIVE);
}

static CK_RV generate(CK_SESSION_HANDLE session, CK_MECHANISM *how, CK_ATTRIBUTE *given,
                      CK_ULONG count, CK_OBJECT_HANDLE *made) {
    CK_ATTRIBUTE list[count + 1];
    CK_ULONG generic = CKK_GENERIC_SECRET, length = 32;
    CK_BBOOL yes = CK_TRUE;
    memcpy(list, given, count * sizeof *given);
    note("C_GenerateKey");
    if (!has(how->mechanism)) return CKR_MECHANISM_INVALID;
    /* It takes only a label and an attribute of its own. */
    if (PROFILE == GOOGLE) return CKR_TEMPLATE_INCONSISTENT;
    if (PROFILE == LUNA && !is_guarded(list, count)) return CKR_ATTRIBUTE_VALUE_INVALID;
    if (PROFILE == CARELESS) in(list, count, CKA_EXTRACTABLE)->pValue = &yes;
    if (PROFILE == YUBIHSM) {
        CK_ATTRIBUTE *type = in(list, count, CKA_KEY_TYPE);
        if (!is_guarded(list, count) || !is_set(list, count, CKA_TOKEN))
            return CKR_ATTRIBUTE_VALUE_INVALID;
        if (*(CK_ULONG *)type->pValue == CKK_SHA256_HMAC) {
            if (in(list, count, CKA_VALUE_LEN)) return CKR_ATTRIBUTE_TYPE_INVALID;
            type->pValue = &generic;
            list[count++] = (CK_ATTRIBUTE){CKA_VALUE_LEN, &length, sizeof length};
        } else if (*(CK_ULONG *)type->pValue != CKK_AES || is_set(list, count, CKA_SIGN) ||
                   is_set(list, count, CKA_WRAP)) {
            return CKR_ATTRIBUTE_VALUE_INVALID;
        }
    }
    CK_RV result = real->C_GenerateKey(session, how, list, count, made);
    if (is_there("crashes after making a key")) unlink("crashes after making a key"), abort();
    step();
    return result;
}

static CK_RV create(CK_SESSION_HANDLE session, CK_ATTRIBUTE *list, CK_ULONG count,
                    CK_OBJECT_HANDLE *made) {
    note("C_CreateObject");
    if (PROFILE == GOOGLE) return CKR_FUNCTION_NOT_SUPPORTED;
    if (PROFILE == YUBIHSM && !is_set(list, count, CKA_TOKEN)) return CKR_ATTRIBUTE_VALUE_INVALID;
    return real->C_CreateObject(session, list, count, made);
}

static CK_RV find(CK_SESSION_HANDLE session, CK_ATTRIBUTE *list, CK_ULONG count) {
    note("C_FindObjectsInit");
    return real->C_FindObjectsInit(session, list, count);
}

static CK_RV destroy(CK_SESSION_HANDLE session, CK_OBJECT_HANDLE object) {
    CK_BBOOL is_kept = CK_FALSE;
    real->C_GetAttributeValue(session, object, &(CK_ATTRIBUTE){CKA_TOKEN, &is_kept, 1}, 1);
    note("C_DestroyObject");
    if (is_kept && is_there("destroys nothing")) return CKR_ACTION_PROHIBITED;
    CK_RV result = real->C_DestroyObject(session, object);
    if (is_kept) step();
    return result;
}

/* Cryptography */

static CK_RV wrap(CK_SESSION_HANDLE session, CK_MECHANISM *how, CK_OBJECT_HANDLE outer,
                  CK_OBJECT_HANDLE key, CK_BYTE *bytes, CK_ULONG *count) {
    note("C_WrapKey");
    if (!has(how->mechanism)) return CKR_MECHANISM_INVALID;
    return real->C_WrapKey(session, how, outer, key, bytes, count);
}

static CK_RV unwrap(CK_SESSION_HANDLE session, CK_MECHANISM *how, CK_OBJECT_HANDLE outer,
                    CK_BYTE *bytes, CK_ULONG length, CK_ATTRIBUTE *list, CK_ULONG count,
                    CK_OBJECT_HANDLE *made) {
    if (!has(how->mechanism)) return CKR_MECHANISM_INVALID;
    if (PROFILE == LUNA && !is_guarded(list, count)) return CKR_ATTRIBUTE_VALUE_INVALID;
    return real->C_UnwrapKey(session, how, outer, bytes, length, list, count, made);
}

/* The module's IV of the encryption in progress, and the caller's place for it. */
static CK_BYTE iv[16], *iv_place;
static int has_iv;

static CK_RV begin_encrypting(CK_SESSION_HANDLE session, CK_MECHANISM *how, CK_OBJECT_HANDLE key) {
    note("C_EncryptInit");
    if (!has(how->mechanism)) return CKR_MECHANISM_INVALID;
    has_iv = how->mechanism == CKM_AES_GCM && (PROFILE == AWS || PROFILE == LUNA);
    if (!has_iv) return real->C_EncryptInit(session, how, key);
    CK_GCM_PARAMS gcm = *(CK_GCM_PARAMS *)how->pParameter;
    if (PROFILE == LUNA ? gcm.iv_len : gcm.iv_len != 12 || memcmp(gcm.iv_ptr, (char[12]){0}, 12))
        return CKR_MECHANISM_PARAM_INVALID;
    if (getrandom(iv, sizeof iv, 0) != sizeof iv) abort();
    iv_place = gcm.iv_ptr;
    gcm.iv_ptr = iv, gcm.iv_len = PROFILE == AWS ? 12 : 16, gcm.iv_bits = 8 * gcm.iv_len;
    return real->C_EncryptInit(session, &(CK_MECHANISM){CKM_AES_GCM, &gcm, sizeof gcm}, key);
}

static CK_RV encrypt_once(CK_SESSION_HANDLE session, CK_BYTE *plain, CK_ULONG length,
                          CK_BYTE *bytes, CK_ULONG *count) {
    CK_RV result = real->C_Encrypt(session, plain, length, bytes, count);
    if (result || !has_iv) return result;
    if (PROFILE == AWS) memcpy(iv_place, iv, 12);
    if (PROFILE == LUNA) memcpy(bytes + *count, iv, 16), *count += 16;
    return CKR_OK;
}

static CK_RV begin_decrypting(CK_SESSION_HANDLE session, CK_MECHANISM *how, CK_OBJECT_HANDLE key) {
    if (is_there("crashes")) abort();
    if (is_there("hangs")) sleep(1000);
    if (is_there("fails")) return CKR_DEVICE_ERROR;
    note("C_DecryptInit");
    return has(how->mechanism) ? real->C_DecryptInit(session, how, key) : CKR_MECHANISM_INVALID;
}

static CK_RV begin_signing(CK_SESSION_HANDLE session, CK_MECHANISM *how, CK_OBJECT_HANDLE key) {
    note("C_SignInit");
    return has(how->mechanism) ? real->C_SignInit(session, how, key) : CKR_MECHANISM_INVALID;
}

CK_RV C_GetFunctionList(CK_FUNCTION_LIST **functions) {
    ((CK_C_GetFunctionList)dlsym(dlopen(LIBRARY, RTLD_NOW), "C_GetFunctionList"))(&real);
    own = *real;
    own.C_GetMechanismList = list;
    own.C_GetTokenInfo = token_info;
    own.C_Login = log_in;
    own.C_GenerateKey = generate;
    own.C_CreateObject = create;
    own.C_FindObjectsInit = find;
    own.C_DestroyObject = destroy;
    own.C_WrapKey = wrap;
    own.C_UnwrapKey = unwrap;
    own.C_EncryptInit = begin_encrypting;
    own.C_Encrypt = encrypt_once;
    own.C_DecryptInit = begin_decrypting;
    own.C_SignInit = begin_signing;
    *functions = &own;
    return CKR_OK;
}
