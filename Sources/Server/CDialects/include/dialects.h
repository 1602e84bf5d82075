// The files of the shipped dialects, as C strings.
const unsigned char *sunny_dialect_sunny(void);
const unsigned char *sunny_dialect_iso1987(void);
const unsigned char *sunny_dialect_iso1987_bcd(void);
const unsigned char *sunny_dialect_iso1993(void);
