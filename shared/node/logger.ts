/** Logs to standard error. */
import pino from "pino";
import pretty from "pino-pretty";
import type { Logger } from "../util/logger.ts";

export const LOG_LEVELS = ["debug", "info", "warn", "error", "fatal"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];
export const LOG_FORMATS = ["json", "pretty", "auto"] as const;
export type LogFormat = (typeof LOG_FORMATS)[number];

export interface LoggerOptions {
  readonly level: LogLevel;
  readonly format: LogFormat;
  /** skepd or skep-manager. */
  readonly name: string;
}

export function resolveLogFormat(format: LogFormat): "json" | "pretty" {
  if (format !== "auto") return format;
  return process.stderr.isTTY ? "pretty" : "json";
}

export function createLogger(options: LoggerOptions): Logger {
  // A dying process must still write its last lines.
  const destination =
    resolveLogFormat(options.format) === "pretty"
      ? pretty({
          destination: 2,
          sync: true,
          ignore: "pid,hostname",
          singleLine: true,
          translateTime: "SYS:HH:MM:ss.l",
        })
      : pino.destination({ dest: 2, sync: true });
  const { name, level } = options;
  // By itself pino writes errors only as `err`, and others as {}.
  return pino({ name, level, serializers: { error: pino.stdSerializers.err } }, destination);
}
