import { sequenceProgram } from "../../volumes/sequences/runner.ts";
import { RECORDS } from "./records.ts";
import { TRAFFIC } from "./traffic.ts";
import { VOLUMES } from "./volumes.ts";

export const program = sequenceProgram({ volumes: VOLUMES, traffic: TRAFFIC, records: RECORDS });
