# redis-rb, as its README has it. What the environment says: see client-run.ts.
require 'redis'

$stdout.sync = true
place = { host: ENV['HOST'], port: ENV['PORT'].to_i }
# Without a timeout, a host that falls silent would be waited for.
settings = { password: ENV['PASSWORD'], timeout: 1 }
client =
  if ENV['BY'] == 'sentinel'
    Redis.new(url: "redis://#{ENV['NAME']}", sentinels: [place], role: :master, **settings)
  else
    Redis.new(**place, **settings)
  end

(1..).each do |count|
  begin
    client.rpush(ENV['KEY'], count)
  rescue Redis::BaseError => fault
    puts "no #{count} #{fault.message}"
    # redis-rb keeps its connection after an answer such as READONLY.
    client.close if fault.is_a?(Redis::CommandError)
    sleep 0.005
    retry
  end
  puts "ok #{count}"
  sleep 0.005
end
