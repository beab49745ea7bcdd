/**
 * A message that is already in protobuf's format, in several parts. Bulk data travels this way,
 * because an encoder would copy it twice on its way into a frame.
 */
export class EncodedMessage {
  readonly parts: readonly Buffer[];
  readonly length: number;

  /** The sender must leave the parts unchanged until the stream has drained. */
  constructor(parts: readonly Buffer[]) {
    this.parts = parts;
    this.length = parts.reduce((sum, part) => sum + part.length, 0);
  }
}
