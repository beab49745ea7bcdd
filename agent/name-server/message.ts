/** Parses untrusted queries, and writes answers. */
import {
  AUTHORITATIVE_ANSWER,
  decode,
  encode,
  type OptAnswer,
  RECURSION_AVAILABLE,
} from "dns-packet";
import { type IpAddress, parseIpAddress } from "../../shared/util/ip.ts";
import type { NameRecord } from "./resolve.ts";

export interface Query {
  readonly kind: "query";
  readonly id: number;
  readonly name: string;
  readonly type: string;
  readonly questionBytes: Buffer;
  readonly wantsRecursion: boolean;
  readonly udpSize: number;
  readonly edns: boolean;
}

type ReadResult =
  Query | { readonly kind: "refused"; readonly reply: Buffer } | { readonly kind: "ignored" };

type Code = "NOERROR" | "FORMERR" | "SERVFAIL" | "NXDOMAIN" | "NOTIMP" | "BADVERS";

const CODES: Readonly<Record<Code, number>> = {
  NOERROR: 0,
  FORMERR: 1,
  SERVFAIL: 2,
  NXDOMAIN: 3,
  NOTIMP: 4,
  BADVERS: 16,
};

const HEADER_BYTES = 12;
const PLAIN_UDP_BYTES = 512;
/** UDP answers stay within this size, because larger packets may be fragmented. */
const MAX_UDP_BYTES = 1_232;
const MAX_TCP_BYTES = 65_535;
const OPT_BYTES = 11;
const RESPONSE = 0x8000;
const TRUNCATED = 0x0200;
const RECURSION_DESIRED = 0x0100;

export function readQuery(bytes: Buffer): ReadResult {
  if (bytes.length < HEADER_BYTES) return { kind: "ignored" };
  const flags = bytes.readUInt16BE(2);
  // Answering a response could start a loop between two servers.
  if ((flags & RESPONSE) !== 0) return { kind: "ignored" };
  if (((flags >> 11) & 0xf) !== 0) return refused(bytes, "NOTIMP");
  const questionEnd = bytes.readUInt16BE(4) === 1 ? endOfQuestion(bytes) : undefined;
  if (questionEnd === undefined) return refused(bytes, "FORMERR");
  const read = decodeQuestion(bytes);
  if (read === undefined) return refused(bytes, "FORMERR");
  const query: Query = {
    kind: "query",
    id: bytes.readUInt16BE(0),
    ...read,
    questionBytes: Buffer.from(bytes.subarray(HEADER_BYTES, questionEnd)),
    wantsRecursion: (flags & RECURSION_DESIRED) !== 0,
  };
  return read.version === 0
    ? query
    : { kind: "refused", reply: writeReply(query, "BADVERS", [], MAX_UDP_BYTES) };
}

type ReadQuestion = Pick<Query, "name" | "type" | "udpSize" | "edns"> & {
  readonly version: number;
};

function decodeQuestion(bytes: Buffer): ReadQuestion | undefined {
  try {
    const { questions = [], additionals = [] } = decode(bytes);
    const [question] = questions;
    if (question === undefined) return undefined;
    const opt = additionals.find((one): one is OptAnswer => one.type === "OPT");
    const wantedSize = opt?.udpPayloadSize ?? PLAIN_UDP_BYTES;
    return {
      name: question.name,
      type: question.type,
      udpSize: Math.min(Math.max(wantedSize, PLAIN_UDP_BYTES), MAX_UDP_BYTES),
      edns: opt !== undefined,
      version: opt?.ednsVersion ?? 0,
    };
  } catch {
    return undefined; // not a message
  }
}

/**
 * Returns the offset after the first question, or undefined if it is malformed. A compression
 * pointer counts as malformed, because only the header comes before the first name.
 */
function endOfQuestion(bytes: Buffer): number | undefined {
  let at = HEADER_BYTES;
  for (;;) {
    const length = bytes[at];
    if (length === undefined || length > 63) return undefined;
    at += 1 + length;
    if (length === 0) break;
  }
  return at + 4 <= bytes.length ? at + 4 : undefined;
}

function refused(bytes: Buffer, code: Code): ReadResult {
  const reply = Buffer.alloc(HEADER_BYTES);
  bytes.copy(reply, 0, 0, 4);
  reply.writeUInt16BE(RESPONSE | (bytes.readUInt16BE(2) & 0x7900) | CODES[code], 2);
  return { kind: "refused", reply };
}

/** Encodes an answer. If it would exceed `limit` bytes, it is cut and marked as truncated. */
export function writeReply(
  query: Query,
  code: Code,
  records: readonly NameRecord[],
  limit: number = MAX_TCP_BYTES,
): Buffer {
  const room = limit - HEADER_BYTES - query.questionBytes.length - (query.edns ? OPT_BYTES : 0);
  const encoded: Buffer[] = [];
  let size = 0;
  for (const record of records) {
    const bytes = writeRecord(record);
    if (size + bytes.length > room) break;
    size += bytes.length;
    encoded.push(bytes);
  }
  const number = CODES[code];
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt16BE(query.id, 0);
  header.writeUInt16BE(
    RESPONSE |
      AUTHORITATIVE_ANSWER |
      RECURSION_AVAILABLE |
      (encoded.length < records.length ? TRUNCATED : 0) |
      (query.wantsRecursion ? RECURSION_DESIRED : 0) |
      (number & 0xf),
    2,
  );
  header.writeUInt16BE(1, 4);
  header.writeUInt16BE(encoded.length, 6);
  header.writeUInt16BE(query.edns ? 1 : 0, 10);
  const opt = query.edns ? [writeOpt(number >> 4)] : [];
  return Buffer.concat([header, query.questionBytes, ...encoded, ...opt]);
}

/**
 * Encodes a record whose name is a pointer to the question's name. dns-packet would repeat the
 * whole name in each record, so that far fewer tasks would fit into an answer.
 */
function writeRecord({ type, data, ttl }: NameRecord): Buffer {
  const whole = encode({ type: "response", answers: [{ type, name: ".", ttl, data }] });
  // The pointer replaces the root name's one byte. The type, class, TTL and data follow it.
  return Buffer.concat([Buffer.from([0xc0, HEADER_BYTES]), whole.subarray(HEADER_BYTES + 1)]);
}

function writeOpt(extendedCode: number): Buffer {
  const opt = Buffer.alloc(OPT_BYTES);
  opt.writeUInt16BE(41, 1);
  opt.writeUInt16BE(MAX_UDP_BYTES, 3);
  opt.writeUInt8(extendedCode, 5);
  return opt;
}

export function answersQuestion(answer: Buffer, question: Buffer): boolean {
  if (answer.length < HEADER_BYTES || answer.readUInt16BE(0) !== question.readUInt16BE(0)) {
    return false;
  }
  if ((answer.readUInt16BE(2) & RESPONSE) === 0) return false;
  // Servers may omit a question that they refuse.
  if (answer.readUInt16BE(4) === 0) return codeOf(answer) !== CODES.NOERROR;
  const end = endOfQuestion(question);
  if (end === undefined || answer.length < end) return false;
  const lower = (bytes: Buffer): string =>
    bytes.subarray(HEADER_BYTES, end).toString("latin1").toLowerCase();
  return lower(answer) === lower(question);
}

/** True if the answer is an error other than NXDOMAIN, so that another server is worth asking. */
export function isFailure(answer: Buffer): boolean {
  const code = codeOf(answer);
  return code !== CODES.NOERROR && code !== CODES.NXDOMAIN;
}

/** Lists the addresses in another server's answer, also those behind an alias. */
export function addressesIn(answer: Buffer): readonly IpAddress[] {
  try {
    return (decode(answer).answers ?? []).flatMap((one) =>
      one.type === "A" || one.type === "AAAA" ? (parseIpAddress(one.data) ?? []) : [],
    );
  } catch {
    return []; // cut off, so the client asks again over TCP
  }
}

export function nameExists(answer: Buffer): boolean {
  return codeOf(answer) === CODES.NOERROR;
}

function codeOf(answer: Buffer): number {
  return answer.readUInt16BE(2) & 0xf;
}
