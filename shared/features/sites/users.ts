/** What `skep http password` writes, and the managers read: the lines of an htpasswd file. */

export const SHA_PREFIX = "{SHA}";

/** Quotes and commas would be what a shell or a list has left, and `#` begins a comment. */
export function isUserName(text: string): boolean {
  return /^[\p{L}\p{N}_][\p{L}\p{M}\p{N}_.@+-]{0,99}$/u.test(text);
}
