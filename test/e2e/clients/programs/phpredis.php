<?php
// phpredis, as its README has it. What the environment says: see client-run.ts.
function connect(): Redis
{
    $place = [getenv('HOST'), (int) getenv('PORT')];
    if (getenv('BY') === 'sentinel') {
        $place = (new RedisSentinel($place[0], $place[1], 1.0))->getMasterAddrByName(getenv('NAME'));
        if (!$place) throw new RedisException('no primary');
    }
    $client = new Redis();
    $client->connect($place[0], (int) $place[1], 1.0, null, 0, 1.0);
    $client->auth(getenv('PASSWORD'));
    return $client;
}

$client = null;
for ($count = 1; ; $count++) {
    while (true) {
        try {
            $client ??= connect();
            if ($client->rPush(getenv('KEY'), $count) !== false) break;
            throw new RedisException($client->getLastError() ?? 'refused');
        } catch (RedisException $fault) {
            echo "no $count {$fault->getMessage()}\n";
            $client = null;
            usleep(5000);
        }
    }
    echo "ok $count\n";
    usleep(5000);
}
