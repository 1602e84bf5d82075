// The file of a shipped rule pack as a C string, by its place in RulePackSource.shippedNames.
const unsigned char *sunny_rule_pack(int place);
