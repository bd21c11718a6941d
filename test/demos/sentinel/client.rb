# A client of the trial with redis-rb. `clients.ts` says what it gets and prints.
require 'redis'

role, name, password, port, *hosts = ARGV
sentinels = hosts.map { |host| { host: host, port: port.to_i } }
client = Redis.new(url: 'redis://mymaster', sentinels: sentinels, role: role.to_sym, password: password, timeout: 0.5)
now = -> { (Time.now.to_f * 1000).to_i }
$stdout.sync = true

(1..).each do |round|
  sent_at = now.call
  begin
    role == 'slave' ? client.get(name) : client.set("#{name}:#{round}", 'x')
    count = role == 'slave' ? 0 : client.incr(name)
    puts "ok #{sent_at} #{now.call} #{round} #{count}"
  rescue Redis::BaseError => error
    puts error.message
  end
  sleep 0.02
end
