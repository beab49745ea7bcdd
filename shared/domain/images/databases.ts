/** Lists the well-known databases. A rule may add protection for them, and never removes any. */
import { taggedImage } from "./image-name.ts";

export interface Database {
  readonly name: string;
  /** The last part of its images' names, whoever publishes them. */
  readonly images: readonly string[];
  /** The commands that start its server. */
  readonly servers: readonly string[];
  /** Inside the container. Ports that web applications use too, such as 8123, are missing. */
  readonly ports: readonly string[];
  /** Its usual images keep their data at or below these paths. Empty if they aren't known. */
  readonly folders: readonly string[];
}

function row(name: string, images: string, servers: string, ports: string, folders = ""): Database {
  const words = (text: string): readonly string[] => text.split(" ").filter(Boolean);
  return {
    name,
    images: words(images),
    servers: words(servers),
    ports: words(ports),
    folders: words(folders),
  };
}

const DATABASES: readonly Database[] = [
  row("ArangoDB", "arangodb", "arangod", "8529/tcp"),
  row("Cassandra", "cassandra", "cassandra", "9042/tcp"),
  row("ClickHouse", "clickhouse clickhouse-server", "clickhouse-server", "", "/var/lib/clickhouse"),
  row(
    "CockroachDB",
    "cockroach",
    "start start-single-node",
    "26257/tcp",
    "/cockroach/cockroach-data",
  ),
  row("CouchDB", "couchdb", "couchdb", "5984/tcp"),
  row(
    "Elasticsearch",
    "elasticsearch opensearch",
    "eswrapper opensearch",
    "9200/tcp 9300/tcp",
    "/usr/share/elasticsearch/data /usr/share/opensearch/data",
  ),
  row("etcd", "etcd", "etcd", "2379/tcp"),
  row("InfluxDB", "influxdb", "influxd influxdb3", "8086/tcp"),
  row("Kafka", "kafka", "kafka-server-start.sh", ""),
  row("Meilisearch", "meilisearch", "meilisearch", ""),
  row("Memcached", "", "memcached", "11211/tcp 11211/udp"),
  row("MongoDB", "mongo mongodb", "mongod", "27017/tcp", "/data/db"),
  row(
    "MySQL",
    "mysql mysql-server mariadb percona percona-server",
    "mysqld mariadbd",
    "3306/tcp",
    "/var/lib/mysql",
  ),
  row("Neo4j", "neo4j", "neo4j", "7687/tcp"),
  row("Oracle", "", "", "1521/tcp"),
  row("PgBouncer", "", "pgbouncer", "6432/tcp"),
  row(
    "PostgreSQL",
    "postgres postgresql postgis pgvector timescaledb timescaledb-ha",
    "postgres",
    "5432/tcp",
    "/var/lib/postgresql",
  ),
  row("RabbitMQ", "rabbitmq", "rabbitmq-server", "", "/var/lib/rabbitmq"),
  row("Redis", "redis valkey", "redis-server valkey-server", "6379/tcp", "/data"),
  row("Redis Sentinel", "", "redis-sentinel", "26379/tcp"),
  row("RethinkDB", "rethinkdb", "rethinkdb", "28015/tcp"),
  row("SQL Server", "", "sqlservr", "1433/tcp"),
];

export function databaseOfImage(image: string): Database | undefined {
  const name = taggedImage(image.split("@")[0] ?? "");
  const last = name.slice(name.lastIndexOf("/") + 1, name.lastIndexOf(":"));
  return DATABASES.find(({ images }) => images.includes(last));
}

/** `port` is such as `5432/tcp`. */
export function databaseOfPort(port: string): Database | undefined {
  return DATABASES.find(({ ports }) => ports.includes(port));
}

export function databaseOfFolder(path: string): Database | undefined {
  return DATABASES.find(({ folders }) => folders.some((one) => `${path}/`.startsWith(`${one}/`)));
}
