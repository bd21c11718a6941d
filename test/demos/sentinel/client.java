// A client of the trial with Jedis. `clients.ts` says what it gets and prints.
import java.util.Arrays;
import java.util.stream.Collectors;

import org.apache.commons.pool2.impl.GenericObjectPoolConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisSentinelPool;
import redis.clients.jedis.exceptions.JedisException;

class Client {
  public static void main(String[] words) throws InterruptedException {
    String name = words[1], password = words[2], port = words[3];
    var sentinels = Arrays.stream(words).skip(4).map(host -> host + ":" + port).collect(Collectors.toSet());
    var pool = new JedisSentinelPool("mymaster", sentinels, new GenericObjectPoolConfig<Jedis>(), 500, password);
    for (long round = 1; ; round++) {
      long sentAt = System.currentTimeMillis();
      try (Jedis client = pool.getResource()) {
        client.set(name + ":" + round, "x");
        long count = client.incr(name);
        System.out.println("ok " + sentAt + " " + System.currentTimeMillis() + " " + round + " " + count);
      } catch (JedisException error) {
        System.out.println(error.getMessage());
      }
      Thread.sleep(20);
    }
  }
}
