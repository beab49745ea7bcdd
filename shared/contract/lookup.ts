/** Finds the types of a request in the contract. The compiler does that, so no program grows. */
import type { Routes } from "./contract.ts";

export type Method = "GET" | "POST" | "PUT" | "DELETE";

export type RouteName = keyof Routes;

export type AnswerOf<Name extends RouteName> = Routes[Name]["answer"];

export type BodyOf<Name extends RouteName> = FieldOf<Routes[Name], "body", never>;

export type QueryOf<Name extends RouteName> = FieldOf<Routes[Name], "query", Record<string, never>>;

/** The names of the parameters in a route's query. */
export type ParameterOf<Name extends RouteName> = KeyOf<FieldOf<Routes[Name], "query", never>>;

export type StatusOf<Name extends RouteName> = FieldOf<Routes[Name], "status", 200> & number;

/** One document of a route's stream. */
export type LineOf<Name extends RouteName> = FieldOf<AnswerOf<Name>, "line", never>;

/** The fields of all members of a union. */
export type KeyOf<Union> = Union extends unknown ? keyof Union & string : never;

type FieldOf<Entry, Field extends string, Otherwise> = Entry extends unknown
  ? Field extends keyof Entry
    ? Entry[Field]
    : Otherwise
  : never;

/**
 * The route of a client's request, or `never`. A parameter of the route matches any segment, also
 * one that the compiler knows only as a string, as in `/nodes/${id}`.
 */
export type RouteAt<M extends Method, Path extends string> = M extends unknown
  ? RouteFor<`${M} ${WithoutPlan<WithoutQuery<Path>>}`>
  : never;

/** Makes a request with an unknown route or parameter a compile error that says so. */
export type KnownPath<M extends Method, Path extends string> = Path extends unknown
  ? [RouteAt<M, Path>] extends [never]
    ? `shared/contract has no route ${M} ${Path}`
    : [Undeclared<M, Path>] extends [never]
      ? Path
      : `${RouteAt<M, Path>} has no parameter ${Undeclared<M, Path>}`
  : never;

type Undeclared<M extends Method, Path extends string> = Path extends `${string}?${infer Query}`
  ? Exclude<NamesIn<Query>, ParameterOf<RouteAt<M, Path>>>
  : never;

/** Skips the parts of a query that the compiler knows only as a string. */
type NamesIn<Query> = Query extends `${infer Pair}&${infer Rest}`
  ? NamesIn<Pair> | NamesIn<Rest>
  : Query extends `${infer Name}=${string}`
    ? Name
    : never;

type WithoutQuery<Path extends string> = Path extends `${infer Before}?${string}` ? Before : Path;

/** A plan answers the cluster's own routes below its path. */
type WithoutPlan<Path extends string> = Path extends `/skep/v1/plans/${string}/docker/${infer Rest}`
  ? `/${Rest}`
  : Path;

/** As in the router, a literal path wins over one with a parameter. */
type RouteFor<Request> = Request extends RouteName ? Request : Matching<Request, RouteName>;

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
    ? Pattern extends "*"
      ? true
      : false
    : IsSameSegment<Request, Pattern>;

type IsSameSegment<Given, Pattern> = Pattern extends `:${string}` | "*"
  ? true
  : Given extends Pattern
    ? true
    : false;
