/// A script or style of a page, as `Sources/Web/build` made it.
struct sunny_asset {
    const char *name;
    /// The beginning of the SHA-256 of its bytes, in hexadecimal digits.
    const char *digest;
    const unsigned char *bytes;
    long byte_count;
    /// The same in gzip.
    const unsigned char *compressed;
    long compressed_count;
};

/// All assets, followed by one without a name.
const struct sunny_asset *sunny_assets(void);
