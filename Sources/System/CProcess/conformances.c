// Swift's runtime answers each new question "does this type conform to this protocol?" by reading
// all conformance records of the program, and a command asks about a hundred. The linker sends
// those questions here. An index answers the plain ones, and the runtime still gets all others.
//
// Only for a program with a static runtime, whose records are all in one section. The layouts are
// those of include/swift/ABI/Metadata.h and MetadataValues.h in swiftlang/swift.

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>

/// The head of a ProtocolConformanceDescriptor.
typedef struct Conformance {
    int32_t protocol;
    int32_t type;
    int32_t witnesses;
    uint32_t flags;
} Conformance;

/// The head of a TypeContextDescriptor. Only that of a class has `superclass`.
typedef struct Declaration {
    uint32_t flags;
    int32_t parent, name, accessor, fields, superclass;
} Declaration;

enum {
    kind_class = 0,
    kind_struct = 0x200,
    kind_enum = 0x201,
    kind_optional = 0x202,
    /// Of a declaration. An imported C type has one in each module, which are compared by name.
    is_unique = 1 << 6,
    /// Of a conformance.
    has_indirect_type = 1 << 3,
    /// Also retroactive, resilient and generic. Any other bit is a condition, or unknown.
    plain_flags = has_indirect_type | 1 << 6 | 1 << 16 | 1 << 17,
};

__attribute__((visibility("hidden")))
extern const int32_t __start_swift5_protocol_conformances[], __stop_swift5_protocol_conformances[];
static const int32_t *const records = __start_swift5_protocol_conformances;

const void *swift_getWitnessTable(const Conformance *, const void *type, const void *conditions);

/// A hash table with chains, by the declaration. Its entries are a record's place plus one.
enum { bucket_bits = 13 };
static uint32_t first[1 << bucket_bits];
/// Null without memory.
static uint32_t *following;

static const void *resolve(const int32_t *field, int32_t offset, bool is_indirect) {
    const void *target = (const void *)((uintptr_t)field + (uintptr_t)(intptr_t)offset);
    return is_indirect ? *(const void *const *)target : target;
}

static const Conformance *record_at(uint32_t place) {
    return resolve(&records[place], records[place], false);
}

static const void *type_of(const Conformance *record) {
    return resolve(&record->type, record->type, record->flags & has_indirect_type);
}

static const void *protocol_of(const Conformance *record) {
    return resolve(&record->protocol, record->protocol & ~1, record->protocol & 1);
}

static uint32_t *bucket_of(const void *declaration) {
    return &first[(uintptr_t)declaration * 0x9e3779b97f4a7c15u >> (64 - bucket_bits)];
}

static void make_index(void) {
    uint32_t count = (uint32_t)(__stop_swift5_protocol_conformances - records);
    uint32_t *links = calloc(count, sizeof *links);
    if (links == NULL) return;
    for (uint32_t place = 0; place < count; place++) {
        uint32_t *bucket = bucket_of(type_of(record_at(place)));
        links[place] = *bucket;
        *bucket = place + 1;
    }
    following = links;
}

/// Null for a type that has no declaration, or may inherit conformances.
static const Declaration *declaration_of(const uintptr_t *type) {
    switch (type[0]) {
    case kind_struct:
    case kind_enum:
    case kind_optional: return (const Declaration *)type[1];
    case kind_class: {
        const Declaration *declaration = (const Declaration *)type[5];
        return declaration != NULL && declaration->superclass == 0 ? declaration : NULL;
    }
    default: return NULL;
    }
}

/// Whether the index has the answer: the witness table, or null if the type does not conform.
static bool look_up(const void *type, const void *protocol, const void **table) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, make_index);
    const Declaration *declaration = declaration_of(type);
    if (following == NULL || declaration == NULL || !(declaration->flags & is_unique)) return false;
    const Conformance *found = NULL;
    for (uint32_t entry = *bucket_of(declaration); entry != 0; entry = following[entry - 1]) {
        const Conformance *record = record_at(entry - 1);
        if (protocol_of(record) != protocol || type_of(record) != declaration) continue;
        if (found != NULL || record->flags & ~(uint32_t)plain_flags) return false;
        found = record;
    }
    *table = found == NULL ? NULL : swift_getWitnessTable(found, type, NULL);
    return true;
}

// Tests link this file too, but have the runtime as a library and redirect nothing.
#pragma weak __real_swift_conformsToProtocol
#pragma weak __real_swift_conformsToProtocolCommon
#pragma weak __real_swift_conformsToProtocolWithExecutionContext
const void *__real_swift_conformsToProtocol(const void *, const void *);
const void *__real_swift_conformsToProtocolCommon(const void *, const void *);
const void *__real_swift_conformsToProtocolWithExecutionContext(const void *, const void *, void *);

const void *__wrap_swift_conformsToProtocol(const void *type, const void *protocol) {
    const void *table;
    if (look_up(type, protocol, &table)) return table;
    return __real_swift_conformsToProtocol(type, protocol);
}

const void *__wrap_swift_conformsToProtocolCommon(const void *type, const void *protocol) {
    const void *table;
    if (look_up(type, protocol, &table)) return table;
    return __real_swift_conformsToProtocolCommon(type, protocol);
}

/// Only a conformance that is isolated to a global actor changes `context`, and that is not plain.
const void *__wrap_swift_conformsToProtocolWithExecutionContext(
    const void *type, const void *protocol, void *context
) {
    const void *table;
    if (look_up(type, protocol, &table)) return table;
    return __real_swift_conformsToProtocolWithExecutionContext(type, protocol, context);
}
