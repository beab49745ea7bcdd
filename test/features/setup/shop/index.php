<?php
// Stores a posted order as a file, a row and a job, and lists all three.
$password = trim(file_get_contents('/run/secrets/db_password'));
$db = pg_connect("host=db user=postgres password=$password connect_timeout=3");
$queue = new Redis();
$queue->connect('queue', 6379, 3);
$cache = new Redis();
$cache->connect('cache', 6379, 3);
$cache->auth(getenv('REDIS_PASSWORD'));
$cache->incr('visits');

if (isset($_POST['order'])) {
    $order = basename($_POST['order']);
    file_put_contents("/uploads/$order", $order);
    pg_query($db, 'create table if not exists orders (id serial, name text)');
    pg_query_params($db, 'insert into orders (name) values ($1)', [$order]);
    $queue->rPush('jobs', $order);
}
echo json_encode([
    'uploads' => array_map('file_get_contents', glob('/uploads/*')),
    'rows' => pg_fetch_all_columns(pg_query($db, 'select name from orders order by id')),
    'jobs' => $queue->lRange('jobs', 0, -1),
]);
