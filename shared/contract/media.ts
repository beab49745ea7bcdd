/** Describes the bodies and answers that are no single JSON document. */

/** An answer without a body. */
export interface Empty {
  readonly media: "none";
}

/** Bytes or text, such as an archive. */
export interface Bytes<Type extends string = "application/octet-stream"> {
  readonly media: Type;
}

/** A stream with one JSON document on each line. */
export interface JsonLines<Line> {
  readonly media: "json-lines";
  readonly line: Line;
}

/** Such a stream whose `Content-Type` is not `application/x-ndjson`. */
export interface JsonLinesAs<Line, Type extends string> extends JsonLines<Line> {
  readonly contentType: Type;
}
