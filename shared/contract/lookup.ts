/** Finds the types of a request in the contract. The compiler does that, so no program grows. */
import type { Routes } from "./contract.ts";

export type Method = "GET" | "POST" | "PUT" | "DELETE";

export type RouteName = keyof Routes;

export type AnswerOf<Name extends RouteName> = Routes[Name]["answer"];

export type BodyOf<Name extends RouteName> = FieldOf<Routes[Name], "body", never>;

export type QueryOf<Name extends RouteName> = FieldOf<Routes[Name], "query", Record<string, never>>;

/** The query as a handler reads it: only by the names that its route declares. */
export interface QueryReader<Name extends string> {
  get(name: Name): string | null;
  getAll(name: Name): string[];
  has(name: Name): boolean;
}

type FieldOf<Entry, Field extends string, Otherwise> = Entry extends unknown
  ? Field extends keyof Entry
    ? Entry[Field]
    : Otherwise
  : never;

/**
 * The route of a client's request, or `never`. A parameter of the route matches any segment, also
 * one that the compiler knows only as a string, as in `/nodes/${id}`.
 */
export type RouteAt<M extends Method, Path extends string> = Matching<
  `${M} ${Path extends `${infer Before}?${string}` ? Before : Path}`,
  RouteName
>;

/** Makes a request that no route matches a compile error that says so. */
export type KnownPath<M extends Method, Path extends string> = [RouteAt<M, Path>] extends [never]
  ? `shared/contract has no route ${M} ${Path}`
  : Path;

type Matching<Request, Name> = Name extends unknown
  ? IsMatch<Request, Name> extends true
    ? Name
    : never
  : never;

type IsMatch<Request, Pattern> = Pattern extends `${infer Segment}/${infer Patterns}`
  ? Request extends `${infer First}/${infer Rest}`
    ? IsSameSegment<First, Segment> extends true
      ? IsMatch<Rest, Patterns>
      : false
    : false
  : Request extends `${string}/${string}`
    ? false
    : IsSameSegment<Request, Pattern>;

type IsSameSegment<Given, Pattern> = Pattern extends `:${string}`
  ? true
  : Given extends Pattern
    ? true
    : false;
