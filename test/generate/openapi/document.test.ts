/** Checks the OpenAPI document, and what the tests of real answers rely on. */
import SwaggerParser from "@apidevtools/swagger-parser";
import { expect, test } from "vitest";
import { checkAnswer } from "../../lib/api-contract.ts";
import { committedDocument } from "./committed-document.ts";
import { documentOf } from "./document.ts";

const document = committedDocument();

test("a stock validator accepts the document", async () => {
  await expect(SwaggerParser.validate(committedDocument())).resolves.toMatchObject({
    openapi: "3.1.0",
  });
});

test("no two operations or schemas get the same name in a generated client", () => {
  const operations = Object.values(document.paths).flatMap(Object.values);
  const names = [
    ...operations.map(({ operationId }) => operationId),
    ...Object.keys(document.components.schemas),
  ];
  const lower = names.map((name) => name.toLowerCase());
  expect(names.filter((_, index) => lower.indexOf(lower[index]) !== index)).toEqual([]);
});

test("a later release may add fields to every object", () => {
  expect(JSON.stringify(document)).not.toContain('"additionalProperties":false');
});

test("the declarations and the contract must have the same routes", () => {
  const route = { method: "GET", path: "/skep/v1/top", access: "read", about: "Lists." };
  const contractOf = (...names) => ({
    routes: new Map(names.map((name) => [name, { query: [], answers: {} }])),
    schemas: new Map(),
  });
  expect(() => documentOf([route], contractOf())).toThrow("lacks GET /skep/v1/top");
  expect(() => documentOf([route], contractOf("GET /skep/v1/top", "PUT /skep/v1/top"))).toThrow(
    "only shared/contract has PUT /skep/v1/top",
  );
});

test.each([
  ["an extra field", 200, { Index: 1, Count: 1, Term: 1 }, /additional properties Term/],
  ["a missing field", 200, { Index: 1 }, /required property 'Count'/],
  ["another type", 200, { Index: "1", Count: 1 }, /Index must be number/],
  ["another status", 201, { Index: 1, Count: 1 }, /status that the contract lacks/],
  ["an error without a message", 400, { error: "no" }, /required property 'message'/],
])("the check of real answers refuses %s", (_, status, value, fault) => {
  const headers = { "content-type": "application/json" };
  const answer = { status, headers, text: JSON.stringify(value) };
  expect(() => checkAnswer("GET", "/v1.47/skep/v1/command-start", answer)).toThrow(fault);
});
