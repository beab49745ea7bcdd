/** Decodes a text file as editors and shells save it. */
import { legacyHookDecode } from "@exodus/bytes/encoding-lite.js";

/**
 * Reads UTF-8, or what a byte order mark announces: PowerShell's `>` writes UTF-16. The result has
 * no mark. Check it with `isMisread`.
 */
export function decodeSavedText(bytes: Uint8Array): string {
  return legacyHookDecode(bytes);
}

/** True for a part of a file in another encoding, such as Latin-1, or UTF-16 without its mark. */
export function isMisread(text: string): boolean {
  return text.includes("\ufffd") || text.includes("\0");
}
