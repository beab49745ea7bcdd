import { oneOf, value } from "../options.ts";
import { ENGINES, type EngineName } from "./engines.ts";

const NAMES = Object.keys(ENGINES) as EngineName[];

export const ENGINE = value(`the hosts' engine: ${NAMES.join(", ")}`, "docker-28", oneOf(NAMES));
