/** Hands data to the browser as a download. It is never shown as a page of this origin. */
export function download(name: string, parts: BlobPart[]): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob(parts, { type: "application/octet-stream" }));
  link.download = name;
  link.click();
  // Some browsers begin to read only after the person has chosen a folder.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
