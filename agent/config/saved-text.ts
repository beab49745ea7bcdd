/** Decodes a text file as editors and shells save it. */

export interface SavedText {
  /** The text has no byte order mark. */
  readonly text: string;
  /** True if the bytes are no Unicode, so that letters beyond ASCII may be wrong. */
  readonly isGuessed: boolean;
}

/** Reads UTF-8, the UTF-16 of Windows' tools in either byte order, and else Latin-1. */
export function decodeSavedText(bytes: Uint8Array): SavedText {
  const [first, second] = bytes;
  // Without a byte order mark, the zero byte of the first character shows that it is UTF-16.
  if ((first === 0xff && second === 0xfe) || second === 0) return decoded(bytes, "utf-16le");
  if ((first === 0xfe && second === 0xff) || first === 0) return decoded(bytes, "utf-16be");
  return decoded(bytes, "utf-8");
}

function decoded(bytes: Uint8Array, encoding: string): SavedText {
  try {
    return { text: new TextDecoder(encoding, { fatal: true }).decode(bytes), isGuessed: false };
  } catch {
    return {
      text: Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""),
      isGuessed: true,
    };
  }
}

/**
 * Returns a PEM file's text in the form that OpenSSL needs. OpenSSL reads only ASCII, and no line
 * that is indented or ends in a lone carriage return.
 */
export function pemOf(bytes: Uint8Array): string {
  return decodeSavedText(bytes)
    .text.replace(/\r\n?/g, "\n")
    .replace(/^[ \t]+/gm, "");
}
