/** Turns skepd's options, which have dockerd's names, into the settings of a logger. */
import type { LogLevel } from "../../shared/node/logger.ts";
import type { SkepdConfig } from "./config-schema.ts";

export function logLevelOf(config: SkepdConfig): LogLevel {
  return config.debug ? "debug" : (config.logLevel as LogLevel);
}

export function logFormatOf(config: SkepdConfig): "auto" | "json" | "pretty" {
  return config.logFormat === "text" ? "pretty" : (config.logFormat as "auto" | "json");
}
