import { Metadata } from "@grpc/grpc-js";
import { expect, test } from "vitest";
import { ClusterError } from "../../util/errors.ts";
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
