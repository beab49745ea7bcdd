/** A Compose project that has a marker in each place where a password may be. */

export const MARKER = "m4rker";

/** Each version has other values. Its service `web` idles in an image that has a shell. */
export function markedProject(image: string, version: number) {
  const value = `${MARKER}-${version}`;
  const web = {
    image,
    init: true,
    command: ["sh", "-c", `: ${value}; sleep 1d`],
    environment: { DB_PASSWORD: value, PLAIN: value, DB_URL: `postgres://app:${value}@db/shop` },
    healthcheck: { test: ["CMD-SHELL", `: ${value}`], interval: "1s" },
    post_start: [{ command: ["true", value], environment: { KEY: value } }],
    pre_stop: [{ command: ["true", value] }],
    labels: { "app.token": value },
    logging: { driver: "json-file", options: { tag: value } },
    configs: [{ source: "inline" }],
    deploy: {
      labels: {
        team: `v${version}`,
        "traefik.http.middlewares.staff.basicauth.users": `me:{SHA}${value}`,
      },
      resources: { limits: { memory: String(version * 64 * 2 ** 20) } },
      update_config: { monitor: "1s" },
    },
  };
  return { services: { web }, configs: { inline: { content: `password=${value}` } } };
}
