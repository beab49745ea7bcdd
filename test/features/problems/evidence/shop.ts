/** The observed application: three web servers with CGI scripts, and one PostgreSQL. */

export const SITE = "shop.test";
export const WEB = "shop_web";
export const DATABASE = "shop_db";
/** Fills about ten packets. */
export const LARGE_BYTES = 16_000;

const SERVE_SITE = `#!/bin/sh
set -e
mkdir -p /tmp/www/cgi-bin /tmp/www/large
cd /tmp/www
echo shop | tee healthy >index.html
head -c ${LARGE_BYTES} /dev/zero | tr '\\0' x >large/index.html
cp /bin/query cgi-bin/read
cp /bin/query cgi-bin/write
exec httpd -f -p 8000
`;

/** A write sends a large statement to the database, and a read gets a large result. */
const QUERY = `#!/bin/sh
case $0 in
*write) sql="insert into written values ('$QUERY_STRING') returning id -- $(head -c "$CONTENT_LENGTH")" ;;
*) sql="select repeat('x', ${LARGE_BYTES}) from (select max(id) from written) as newest" ;;
esac
if result=$(timeout 6 psql -h db -qAtc "$sql" 2>&1); then status='200 OK'; else status='500 Error'; fi
printf 'Status: %s\\r\\nContent-Length: %s\\r\\n\\r\\n%s' "$status" \${#result} "$result"
`;

export const SCRIPTS = { "serve-site": SERVE_SITE, query: QUERY };

const healthcheck = (...command: readonly string[]) => ({
  test: ["CMD", ...command],
  interval: "10s",
  timeout: "10s",
  start_period: "1m",
  start_interval: "1s",
});

export const STACK = {
  services: {
    db: {
      image: "pg",
      volumes: ["data:/var/lib/postgresql/data"],
      healthcheck: healthcheck("pg_isready", "-h", "127.0.0.1"),
    },
    web: {
      image: "pg",
      command: ["serve-site"],
      init: true,
      stop_signal: "SIGTERM",
      healthcheck: healthcheck("wget", "-qO", "/dev/null", "http://127.0.0.1:8000/healthy"),
      deploy: { replicas: 3, labels: { "skep.http": `${SITE}:8000` } },
    },
  },
  volumes: { data: {} },
};
