import { Metadata } from "@grpc/grpc-js";
import { expect, test } from "vitest";
import { ClusterError } from "../../util/errors.ts";
import { advising, cmd, sentenceCommands } from "../../util/sentence.ts";
import { fromStatus, toTrailers } from "./status.ts";

test("a reason that the headers have no room for is left out", () => {
  const reason = { kind: "bad-field", field: "x".repeat(20_000) };
  const trailers = toTrailers(new ClusterError("ABORTED", "no", { reason }));
  expect(trailers).toEqual({ "grpc-status": "10", "grpc-message": "no" });
});

test.each([
  ["no reason", {}],
  ["a reason that is no JSON", { "skep-reason": "e3" }],
])("a status with %s gets the reason of its released text", (_name, trailers) => {
  const metadata = Metadata.fromHttp2Headers(trailers);
  const error = fromStatus({ code: 2, details: "update out of sequence", metadata });
  expect(error.reason).toEqual({ kind: "out-of-sequence" });
});

test.each([
  [0, ["skep volume forget a && skep stop b"]],
  [1_470, ["skep volume forget"]],
])("a message with %i characters before its commands keeps those that arrive", (count, lines) => {
  const message = advising`${"x".repeat(count)} ${cmd`skep volume forget a && skep stop b`}`;
  const trailers = toTrailers(new ClusterError("ABORTED", message));
  const details = decodeURI(trailers["grpc-message"]);
  const error = fromStatus({ code: 10, details, metadata: Metadata.fromHttp2Headers(trailers) });
  expect(sentenceCommands(error.sentence).map(({ command }) => command)).toEqual(lines);
});
