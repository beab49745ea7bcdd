<?php
// Stores an order. The request fails if the newest migration of this version has not run.
$version = count(glob('/app/migrations/*.sql'));
$cache = new Redis();
$cache->connect('cache');
$number = $cache->incr('orders');
$db = pg_pconnect(getenv('DATABASE'));
if (!pg_query_params($db, "insert into orders (number, v$version) values ($1, true)", [$number])) {
    throw new Exception(pg_last_error($db));
}
echo "version $version\n";
