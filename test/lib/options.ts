/** Options of the test programs. */
import { type ParseArgsConfig, parseArgs } from "node:util";

type Options = NonNullable<ParseArgsConfig["options"]>;
type Values<T extends Options> = ReturnType<typeof parseArgs<{ options: T }>>["values"];

/** Exits with 2 on a wrong option. */
export function readOptions<T extends Options>(options: T): Values<T> {
  try {
    return parseArgs({ options }).values;
  } catch (error) {
    const known = Object.entries(options).map(([name, { type, default: usual }]) => {
      const value = type === "boolean" ? "" : usual === undefined ? " VALUE" : ` ${usual}`;
      return `  --${name}${value}`;
    });
    const [what] = (error as Error).message.split(". ");
    return refuse(`${what}. There are, with their defaults:\n${known.join("\n")}`);
  }
}

/** Exits with 2 if the command line has this option. `instead` tells the user what to do. */
export function refuseRemoved(name: string, instead: string): void {
  const { values } = parseArgs({ strict: false });
  if (name in values) refuse(`The option --${name} has been removed. ${instead}`);
}

export function wholeNumber(name: string, text: string | undefined, least = 0): number {
  const number = text === "" ? Number.NaN : Number(text);
  if (Number.isSafeInteger(number) && number >= least) return number;
  return refuse(`--${name} is ${text}, expected a whole number from ${least}`);
}

export function wholeNumbers(name: string, text: string, least = 1): readonly number[] {
  return text.split(",").map((one) => wholeNumber(name, one, least));
}

export function oneOf<T extends string>(name: string, text: string, choices: readonly T[]): T {
  const found = choices.find((choice) => choice === text);
  return found ?? refuse(`--${name} is ${text}, expected one of ${choices.join(", ")}`);
}

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}
