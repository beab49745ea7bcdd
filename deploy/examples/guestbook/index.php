<?php
$password = trim(file_get_contents('/run/secrets/db_password'));
$db = pg_connect("host=db user=postgres password=$password");
pg_query($db, 'create table if not exists entries (id serial, message text)');
if (isset($_POST['message'])) {
    pg_query_params($db, 'insert into entries (message) values ($1)', [$_POST['message']]);
}
header('Content-Type: text/plain');
echo "Guestbook\n";
foreach (pg_fetch_all_columns(pg_query($db, 'select message from entries order by id')) as $message) {
    echo "- $message\n";
}
