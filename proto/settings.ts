// Configures protobufjs, before the generated code runs.
import protobuf from "protobufjs/minimal.js";

// Decodes 64-bit integers to numbers, exact to 2^53-1.
(protobuf.util as { Long: unknown }).Long = null;
protobuf.configure();
// Keeps fields of later versions.
protobuf.Reader.discardUnknown = false;

// Encodes half a surrogate pair as U+FFFD, as Node does. In short strings, protobufjs writes three
// bytes for it that decoders reject. One such string in the log, such as a message cut inside a
// character, would stop every manager.
const { utf8 } = protobuf.util;
const { write } = utf8;
utf8.write = (text, buffer, offset) => write(text.toWellFormed(), buffer, offset);
