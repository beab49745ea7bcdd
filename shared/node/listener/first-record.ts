/** Checks the head of a client's TLS hello (RFC 8446 §5.1), or of a ticket (tickets.ts). */
const HEAD_BYTES = 5;
const HANDSHAKE = 22;
const MAJOR_VERSION = 3;
/** Enough for post-quantum key shares. */
const MAX_PAYLOAD_BYTES = 8 << 10;
/** A ticket's first byte, with which no TLS record begins. */
export const TICKET_MARK = 0xf5;
export const TICKET_BYTES = 24;

/** `wrong`: neither TLS nor a ticket, or data after it. */
export function checkFirstRecord(bytes: Buffer): "incomplete" | "whole" | "ticket" | "wrong" {
  if (bytes[0] === TICKET_MARK) {
    if (bytes.length < TICKET_BYTES) return "incomplete";
    return bytes.length === TICKET_BYTES ? "ticket" : "wrong";
  }
  if (bytes.length > 0 && bytes[0] !== HANDSHAKE) return "wrong";
  if (bytes.length > 1 && bytes[1] !== MAJOR_VERSION) return "wrong";
  if (bytes.length < HEAD_BYTES) return "incomplete";
  const payload = bytes.readUInt16BE(3);
  if (payload === 0 || payload > MAX_PAYLOAD_BYTES) return "wrong";
  const missing = HEAD_BYTES + payload - bytes.length;
  if (missing > 0) return "incomplete";
  return missing === 0 ? "whole" : "wrong";
}
