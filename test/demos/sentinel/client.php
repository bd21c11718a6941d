<?php
// A client of the trial with Predis. `clients.ts` says what it gets and prints.
error_reporting(E_ALL & ~E_DEPRECATED);
require 'Predis/Autoloader.php';
Predis\Autoloader::register();

[, $role, $name, $password, $port] = $argv;
$sentinels = array_map(fn($host) => "tcp://$host:$port?read_write_timeout=0.5", array_slice($argv, 5));
$parameters = ['password' => $password, 'timeout' => 0.5, 'read_write_timeout' => 0.5];
$now = fn() => (int) (microtime(true) * 1000);

for ($round = 1; ; $round++) {
    $sentAt = $now();
    try {
        // Predis never asks a Sentinel again that has failed once. After an error it begins anew, as the next request would.
        $client ??= new Predis\Client($sentinels, ['replication' => 'sentinel', 'service' => 'mymaster', 'parameters' => $parameters]);
        $client->getConnection()->setRetryWait(20);
        $client->set("$name:$round", 'x');
        $count = $client->incr($name);
        echo "ok $sentAt {$now()} $round $count\n";
    } catch (Predis\PredisException $error) {
        echo $error->getMessage(), "\n";
        $client = null;
    }
    usleep(20000);
}
