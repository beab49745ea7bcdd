/** Reads PEM files as editors and shells save them. */
import { decodeSavedText } from "../../shared/util/saved-text.ts";

/**
 * Returns a PEM file's text in the form that OpenSSL needs. OpenSSL reads only ASCII, and no line
 * that is indented or ends in a lone carriage return.
 */
export function pemOf(bytes: Uint8Array): string {
  return decodeSavedText(bytes)
    .replace(/\r\n?/g, "\n")
    .replace(/^[ \t]+/gm, "");
}
