import { expect, test } from "vitest";
import { outsideHostsIn, outsideHostsInText } from "./outside-hosts.ts";

test.each([
  ["DATABASE_URL", "postgres://shop:p.w@x@db.example.com:5432/shop", ["db.example.com"]],
  [
    "MONGO",
    "mongodb://a.example.xyz:27017,b.example.xyz:27017/x",
    ["a.example.xyz", "b.example.xyz"],
  ],
  ["JDBC", "jdbc:postgresql://10.0.0.5/shop", ["10.0.0.5"]],
  ["REDIS", "redis://[2001:db8::1]:6379", ["2001:db8::1"]],
  ["CONNECTION", "Server=tcp:sql.corp,1433;User=a", ["sql.corp"]],
  ["DSN", "user=shop host=pg.corp dbname=shop", ["pg.corp"]],
  ["MYSQL", "shop:pw@tcp(mysql.corp:3306)/shop", ["mysql.corp"]],
  ["EMAIL_HOST", "Mail.Example.Shop", ["mail.example.shop"]],
  ["SMTP", "smtp.example.com", ["smtp.example.com"]],
  ["DB", "192.0.2.7", ["192.0.2.7"]],
  ["DB_HOST", "host.docker.internal", ["host.docker.internal"]],
  ["DATABASE_URL", "postgres://shop:pw@proddb:5432/shop", ["proddb"]],
  ["API", "http://billing/v1", ["billing"]],
  ["MONGO", "mongodb://u:p@db,m2.example.com/x", ["db", "m2.example.com"]],
  ["CACHES", "redis://a:6379,redis://b", ["a", "b"]],
  ["PGHOST", "proddb", ["proddb"]],
  ["KAFKA_BROKERS", "k1:9092,k2:9092", ["k1", "k2"]],
])("%s=%s names an outside host", (name, value, hosts) => {
  expect(outsideHostsIn(name, value)).toEqual(hosts);
});

test.each([
  ["RABBITMQ_DEFAULT_VHOST", "shop"],
  ["APP_SERVER", "gunicorn"],
  ["USE_X_FORWARDED_HOST", "True"],
  ["LOG", "php://stderr"],
  ["BASE", "node:20"],
  ["DATABASE_URL", "postgres://shop:pw@localhost:5432/shop"],
  ["DATABASE_URL", "postgres://shop:pw@/shop?host=/run/postgresql"],
  ["REDIS_HOST", "tasks.redis"],
  ["BIND", "0.0.0.0:8000"],
  ["ALLOWED_HOSTS", "localhost,127.0.0.1,web"],
  ["DJANGO_SETTINGS_MODULE", "shop.settings"],
  ["APP_MODULE", "shop.wsgi:application"],
  ["FROM_ADDRESS", "shop@example.com"],
  ["API_SERVER", "1.2.3"],
  ["STATIC_URL", "/static/v1.2/"],
])("%s=%s names none", (name, value) => {
  expect(outsideHostsIn(name, value)).toEqual([]);
});

test.each([
  ["worker --broker=redis://cache.corp:6379", ["cache.corp"]],
  ["sync --verbose --api-url https://api.example.com/v1", ["api.example.com"]],
  ["https://hooks.example.com/secret\n", ["hooks.example.com"]],
  ["proxy_pass https://prod.example.com;", ["prod.example.com"]],
  ["define('DB_HOST', 'prod.example.com');", ["prod.example.com"]],
  ["relayhost = [smtp.example.com]:587", ["smtp.example.com"]],
  ["redis-server --replicaof prod.example.com 6379", ["prod.example.com"]],
  ["curl https://github.com/x", []],
  ['<script src="https://cdn.example.com/a.js">', []],
  ["insert into links values ('https://example.com:8443/a');", []],
  ["app --db-host proddb --verbose", ["proddb"]],
  ["psql -U shop -h proddb -c vacuum", ["proddb"]],
  ["[mail]\nsmtp_host = mail.corp\nfrom = a@example.com", ["mail.corp"]],
  ['{"database":{"host":"10.0.0.5"}}', ["10.0.0.5"]],
  ["smtp.example.com\n", ["smtp.example.com"]],
  [
    "# See https://nginx.org/en/docs/\nproxy_pass http://backend;\nproxy_set_header Host $host;",
    [],
  ],
  ['<beans xmlns="http://www.example.org/beans">', []],
  ["gunicorn --bind=0.0.0.0:8000 --host 0.0.0.0 shop.wsgi:application", []],
  ["httpd -f -h www; host = os.getenv('DB')", []],
])("the text %j names %j", (text, hosts) => {
  expect(outsideHostsInText(text)).toEqual(hosts);
});
