import { expect, test } from "vitest";
import { outsideHostsIn } from "./outside-hosts.ts";

const OWN = new Map([["staging.example.com", "web-pr-1.preview.example.net"]]);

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
])("%s=%s names an outside host", (name, value, hosts) => {
  expect(outsideHostsIn(name, value, OWN)).toEqual(hosts);
});

test.each([
  ["DATABASE_URL", "postgres://shop:pw@db:5432/shop"],
  ["REDIS_HOST", "tasks.redis"],
  ["BIND", "0.0.0.0:8000"],
  ["ALLOWED_HOSTS", "localhost,127.0.0.1,web-pr-1.preview.example.net"],
  ["DJANGO_SETTINGS_MODULE", "shop.settings"],
  ["APP_MODULE", "shop.wsgi:application"],
  ["FROM_ADDRESS", "shop@example.com"],
  ["API_SERVER", "1.2.3"],
  ["STATIC_URL", "/static/v1.2/"],
])("%s=%s names none", (name, value) => {
  expect(outsideHostsIn(name, value, OWN)).toEqual([]);
});
