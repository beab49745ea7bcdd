<?php
// Runs each migration that the database has not seen, and stops at the first that fails.
$db = pg_connect(getenv('DATABASE'));
pg_query($db, 'create table if not exists migrations (name text primary key)');
foreach (glob('/app/migrations/*.sql') as $file) {
    $name = basename($file);
    if (pg_num_rows(pg_query_params($db, 'select from migrations where name = $1', [$name]))) {
        continue;
    }
    if (!@pg_query($db, file_get_contents($file) . "insert into migrations values ('$name');")) {
        fwrite(STDERR, "$name: " . pg_last_error($db) . "\n");
        exit(1);
    }
    echo "$name: done\n";
}
