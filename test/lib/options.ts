/** Options of the test programs. The key `noShrink` declares the option `--no-shrink`. */
import { parseArgs } from "node:util";
import { table } from "../../cli/base/output.ts";

/** A wrong command line. The program prints the message, and exits with 2. */
export class Refusal extends Error {}

interface Option<T> {
  /** `words` are the arguments that follow no option. */
  readonly kind: "flag" | "value" | "words";
  readonly about: string;
  /** The default, or a placeholder. */
  readonly shown: string;
  read(given: readonly string[], name: string): T;
}

export type Options = Readonly<Record<string, Option<unknown>>>;
export type Values<O extends Options> = { readonly [K in keyof O]: ReturnType<O[K]["read"]> };
type Parse<T> = (text: string, name: string) => T;

export function flag(about: string): Option<boolean> {
  return { kind: "flag", about, shown: "", read: (given) => given.length > 0 };
}

export function value<T>(about: string, usual: string, parse: Parse<T>): Option<T> {
  const read = (given: readonly string[], name: string): T => parse(given.at(-1) ?? usual, name);
  return { kind: "value", about, shown: usual, read };
}

/** The option may be given several times. */
export function repeated<T>(about: string, shown: string, parse: Parse<T>): Option<readonly T[]> {
  const read = (given: readonly string[], name: string) => given.map((one) => parse(one, name));
  return { kind: "value", about, shown, read };
}

export function optional<T>(about: string, shown: string, parse: Parse<T>): Option<T | undefined> {
  const all = repeated(about, shown, parse);
  return { ...all, read: (given, name) => all.read(given, name).at(-1) };
}

export function words<T>(about: string, shown: string, parse: Parse<T>): Option<readonly T[]> {
  return { ...repeated(about, shown, parse), kind: "words" };
}

export function whole(about: string, usual: number, least = 1): Option<number> {
  return value(about, String(usual), wholeFrom(least));
}

export function wholes(about: string, usual: readonly number[]): Option<readonly number[]> {
  return value(about, usual.join(","), listOf(wholeFrom(1)));
}

/** The first choice is the default. */
export function choice<const T>(about: string, choices: readonly T[]): Option<T> {
  return value(`${about}: ${choices.join(", ")}`, String(choices[0]), oneOf(choices));
}

/** All choices are the default. */
export function some<const T>(about: string, choices: readonly T[]): Option<readonly T[]> {
  return value(about, choices.join(","), listOf(oneOf(choices)));
}

export function randomSeed(about: string): Option<number> {
  const usual = whole(`${about}; random by default`, 1 + (Date.now() % 1_000_000), 0);
  return { ...usual, shown: "N" };
}

export function refuse(name: string, text: string, expected: string): never {
  throw new Refusal(`${name} is "${text}", expected ${expected}`);
}

export function wholeFrom(least: number): Parse<number> {
  return (text, name) =>
    /^\d{1,15}$/.test(text) && Number(text) >= least
      ? Number(text)
      : refuse(name, text, `a whole number from ${least}`);
}

export function oneOf<const T>(choices: readonly T[]): Parse<T> {
  return (text, name) =>
    choices.find((one) => String(one) === text) ??
    refuse(name, text, `one of ${choices.join(", ")}`);
}

export function listOf<T>(parse: Parse<T>): Parse<readonly T[]> {
  return (text, name) => [...new Set(text.split(",").map((one) => parse(one, name)))];
}

export function pattern(text: string, name: string): RegExp {
  try {
    return new RegExp(text);
  } catch {
    return refuse(name, text, "a regular expression");
  }
}

const longName = (key: string): string => key.replace(/[A-Z]/g, (big) => `-${big.toLowerCase()}`);

export function describeOptions(options: Options): string {
  const rows = Object.entries(options).map(([key, { kind, shown, about }]) => ({
    usage: kind === "words" ? `${shown}…` : `--${longName(key)} ${shown}`,
    about,
  }));
  return table(rows, { usage: "OPTION AND DEFAULT", about: "MEANING" });
}

/** Throws a `Refusal`. */
export function parseOptions<O extends Options>(options: O, args: readonly string[]): Values<O> {
  const { values, positionals } = split(options, args);
  const entries = Object.entries(options).map(([key, { kind, shown, read }]) => {
    if (kind === "words") return [key, read(positionals, shown)];
    const given = [values[longName(key)] ?? []].flat().map(String);
    return [key, read(given, `--${longName(key)}`)];
  });
  return Object.fromEntries(entries);
}

function split(options: Options, args: readonly string[]): ReturnType<typeof parseArgs> {
  const named = Object.entries(options).filter(([, { kind }]) => kind !== "words");
  const config = named.map(([key, { kind }]) => [
    longName(key),
    { type: kind === "flag" ? "boolean" : "string", multiple: true },
  ]);
  const allowPositionals = named.length < Object.keys(options).length;
  try {
    return parseArgs({ args: [...args], options: Object.fromEntries(config), allowPositionals });
  } catch (error) {
    const [what] = (error as Error).message.split(/\.\s/);
    throw new Refusal(`${what}.\n\n${describeOptions(options)}`);
  }
}

/** Exits after `--help`, which prints `about` and the options, and after a refusal. */
export function readOptions<O extends Options>(
  about: string,
  options: O,
  args: readonly string[] = process.argv.slice(2),
): Values<O> {
  if (args.includes("--help") || args.includes("-h")) {
    console.log(`${about}\n\n${describeOptions(options)}`);
    process.exit(0);
  }
  try {
    return parseOptions(options, args);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    console.error(error.message);
    process.exit(2);
  }
}
