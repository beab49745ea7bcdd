/** Writes the settings of the whole process, and those that all frontends and backends share. */
import type { Frame } from "./configuration.ts";
import { quoted } from "./terms.ts";

/** A request's or a response's headers must fit one buffer, beside those that the edge adds. */
export const BUFFER_BYTES: number = 48 << 10;
export const MAX_HEADERS = 256;
export const HEADER_LIMITS = "at most 44 kB in 250 lines";

/**
 * An upload over HTTP/2 sends one window in each round trip. Before 3.1 the window is a fixed
 * 64 kB, and a larger one costs no memory, because TCP holds the rest back. Later versions size it
 * by their buffers.
 */
function uploadWindow(version: string): string {
  const release = Number.parseFloat(version);
  if (release >= 3.1) return "";
  return `tune.h2.${release >= 2.8 ? "fe." : ""}initial-window-size ${4 << 20}`;
}

export function globalSection(
  { user, jail, adminSocket, threads, version }: Frame,
  description: string,
): string {
  return `global
  description ${description}
  chroot ${quoted(jail)}
  uid ${user.uid}
  gid ${user.gid}
  nbthread ${threads}
  # HAProxy sizes its tables by the limit on open files, which systemd sets to a million.
  fd-hard-limit 131072
  # With SO_REUSEPORT, another HAProxy could share the ports unnoticed.
  noreuseport
  # Most clients resume their sessions from tickets, which need no cache.
  tune.ssl.cachesize 5000
  tune.bufsize ${BUFFER_BYTES}
  tune.http.maxhdr ${MAX_HEADERS}
  ${uploadWindow(version)}
  max-spread-checks 100ms
  stats socket ${quoted(adminSocket)} mode 600 level admin expose-fd listeners
  stats timeout 24d

ring access
  format raw
  maxlen 2048
  size 1048576
`;
}

export const NOT_READY_PAGE =
  "503 Service Unavailable\nThis site is not ready. Try again in a moment.\n";

const BAD_ANSWER_PAGE = `502 Bad Gateway\nThe site's answer is missing or malformed, or its headers are too large: ${HEADER_LIMITS}.\n`;

export const DEFAULTS: string = `mode http
  balance roundrobin
  # A failed connect goes to another task. A request that was sent is never sent again.
  retries 5
  option redispatch 1
  option abortonclose
  # During a reload, a client's idle connection gets one more answer before it is closed.
  option idle-close-on-response
  timeout connect 1s
  timeout check 1s
  timeout http-request 20s
  timeout http-keep-alive 75s
  timeout client-fin 30s
  # Streams and WebSockets may be silent for long. TCP's probes find the peers that are gone.
  timeout client 1h
  timeout server 1h
  timeout tunnel 24d
  option tcpka
  clitcpka-idle 60s
  clitcpka-intvl 15s
  clitcpka-cnt 4
  srvtcpka-idle 15s
  srvtcpka-intvl 5s
  srvtcpka-cnt 3
  http-error status 502 content-type text/plain string ${JSON.stringify(BAD_ANSWER_PAGE)}
  http-error status 503 content-type text/plain hdr retry-after 5 string ${JSON.stringify(NOT_READY_PAGE)}
`;
