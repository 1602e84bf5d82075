import { formatName } from "../../design";

/** A scope in words, for `Facts`: the resources to change, and those to read only. */
export function scopeFacts(scope: string): [name: string, value: string][] {
  const named = (right: string): string => scope.split(" ")
    .filter((word) => word.endsWith(right))
    .map((word) => formatName(word.slice(0, -right.length)))
    .join(", ");
  return [["Read and change", named(":write")], ["Read", named(":read")]];
}
