/// A file of `PayerPages/Languages`.
struct sunny_language {
    const char *code;
    /// JSON, as a C string.
    const unsigned char *text;
};

/// All languages, followed by one without a code.
const struct sunny_language *sunny_languages(void);
